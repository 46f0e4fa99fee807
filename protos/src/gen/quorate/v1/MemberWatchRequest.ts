// Original file: quorate/v1/cluster.proto


export interface MemberWatchRequest {
}

export interface MemberWatchRequest__Output {
}
