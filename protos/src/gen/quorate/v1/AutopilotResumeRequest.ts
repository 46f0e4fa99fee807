// Original file: quorate/v1/autopilot.proto


export interface AutopilotResumeRequest {
}

export interface AutopilotResumeRequest__Output {
}
