// Original file: quorate/v1/deployment.proto


export interface DeploymentStatusRequest {
}

export interface DeploymentStatusRequest__Output {
}
