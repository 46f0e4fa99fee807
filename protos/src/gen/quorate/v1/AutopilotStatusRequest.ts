// Original file: quorate/v1/autopilot.proto


export interface AutopilotStatusRequest {
}

export interface AutopilotStatusRequest__Output {
}
