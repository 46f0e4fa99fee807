// Original file: quorate/v1/maintenance.proto


export interface SaveBackupRequest {
}

export interface SaveBackupRequest__Output {
}
