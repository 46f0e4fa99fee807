// Original file: quorate/v1/autopilot.proto


export interface AutopilotDisableRequest {
}

export interface AutopilotDisableRequest__Output {
}
