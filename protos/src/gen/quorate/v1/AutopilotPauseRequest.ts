// Original file: quorate/v1/autopilot.proto


export interface AutopilotPauseRequest {
}

export interface AutopilotPauseRequest__Output {
}
