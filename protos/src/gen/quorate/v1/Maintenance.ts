// Original file: quorate/v1/maintenance.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { BackupPart as _quorate_v1_BackupPart, BackupPart__Output as _quorate_v1_BackupPart__Output } from '../../quorate/v1/BackupPart.ts';
import type { BackupRequest as _quorate_v1_BackupRequest, BackupRequest__Output as _quorate_v1_BackupRequest__Output } from '../../quorate/v1/BackupRequest.ts';
import type { ExamineRequest as _quorate_v1_ExamineRequest, ExamineRequest__Output as _quorate_v1_ExamineRequest__Output } from '../../quorate/v1/ExamineRequest.ts';
import type { ExamineResponse as _quorate_v1_ExamineResponse, ExamineResponse__Output as _quorate_v1_ExamineResponse__Output } from '../../quorate/v1/ExamineResponse.ts';
import type { InspectRequest as _quorate_v1_InspectRequest, InspectRequest__Output as _quorate_v1_InspectRequest__Output } from '../../quorate/v1/InspectRequest.ts';
import type { InspectResponse as _quorate_v1_InspectResponse, InspectResponse__Output as _quorate_v1_InspectResponse__Output } from '../../quorate/v1/InspectResponse.ts';
import type { PutStateRequest as _quorate_v1_PutStateRequest, PutStateRequest__Output as _quorate_v1_PutStateRequest__Output } from '../../quorate/v1/PutStateRequest.ts';
import type { PutStateResponse as _quorate_v1_PutStateResponse, PutStateResponse__Output as _quorate_v1_PutStateResponse__Output } from '../../quorate/v1/PutStateResponse.ts';
import type { SaveBackupRequest as _quorate_v1_SaveBackupRequest, SaveBackupRequest__Output as _quorate_v1_SaveBackupRequest__Output } from '../../quorate/v1/SaveBackupRequest.ts';
import type { SaveBackupResponse as _quorate_v1_SaveBackupResponse, SaveBackupResponse__Output as _quorate_v1_SaveBackupResponse__Output } from '../../quorate/v1/SaveBackupResponse.ts';
import type { StatusRequest as _quorate_v1_StatusRequest, StatusRequest__Output as _quorate_v1_StatusRequest__Output } from '../../quorate/v1/StatusRequest.ts';
import type { StatusResponse as _quorate_v1_StatusResponse, StatusResponse__Output as _quorate_v1_StatusResponse__Output } from '../../quorate/v1/StatusResponse.ts';

export interface MaintenanceClient extends grpc.Client {
  Backup(argument: _quorate_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_BackupPart__Output>;
  Backup(argument: _quorate_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_BackupPart__Output>;
  backup(argument: _quorate_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_BackupPart__Output>;
  backup(argument: _quorate_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_BackupPart__Output>;
  
  Examine(argument: _quorate_v1_ExamineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  Examine(argument: _quorate_v1_ExamineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  Examine(argument: _quorate_v1_ExamineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  Examine(argument: _quorate_v1_ExamineRequest, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  examine(argument: _quorate_v1_ExamineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  examine(argument: _quorate_v1_ExamineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  examine(argument: _quorate_v1_ExamineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  examine(argument: _quorate_v1_ExamineRequest, callback: grpc.requestCallback<_quorate_v1_ExamineResponse__Output>): grpc.ClientUnaryCall;
  
  Inspect(argument: _quorate_v1_InspectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  Inspect(argument: _quorate_v1_InspectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  Inspect(argument: _quorate_v1_InspectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  Inspect(argument: _quorate_v1_InspectRequest, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  inspect(argument: _quorate_v1_InspectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  inspect(argument: _quorate_v1_InspectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  inspect(argument: _quorate_v1_InspectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  inspect(argument: _quorate_v1_InspectRequest, callback: grpc.requestCallback<_quorate_v1_InspectResponse__Output>): grpc.ClientUnaryCall;
  
  PutState(argument: _quorate_v1_PutStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  PutState(argument: _quorate_v1_PutStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  PutState(argument: _quorate_v1_PutStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  PutState(argument: _quorate_v1_PutStateRequest, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  putState(argument: _quorate_v1_PutStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  putState(argument: _quorate_v1_PutStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  putState(argument: _quorate_v1_PutStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  putState(argument: _quorate_v1_PutStateRequest, callback: grpc.requestCallback<_quorate_v1_PutStateResponse__Output>): grpc.ClientUnaryCall;
  
  SaveBackup(argument: _quorate_v1_SaveBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_SaveBackupResponse__Output>;
  SaveBackup(argument: _quorate_v1_SaveBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_SaveBackupResponse__Output>;
  saveBackup(argument: _quorate_v1_SaveBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_SaveBackupResponse__Output>;
  saveBackup(argument: _quorate_v1_SaveBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_quorate_v1_SaveBackupResponse__Output>;
  
  Status(argument: _quorate_v1_StatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_StatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_StatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_StatusRequest, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_StatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_StatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_StatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_StatusRequest, callback: grpc.requestCallback<_quorate_v1_StatusResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface MaintenanceHandlers extends grpc.UntypedServiceImplementation {
  Backup: grpc.handleServerStreamingCall<_quorate_v1_BackupRequest__Output, _quorate_v1_BackupPart>;
  
  Examine: grpc.handleUnaryCall<_quorate_v1_ExamineRequest__Output, _quorate_v1_ExamineResponse>;
  
  Inspect: grpc.handleUnaryCall<_quorate_v1_InspectRequest__Output, _quorate_v1_InspectResponse>;
  
  PutState: grpc.handleUnaryCall<_quorate_v1_PutStateRequest__Output, _quorate_v1_PutStateResponse>;
  
  SaveBackup: grpc.handleServerStreamingCall<_quorate_v1_SaveBackupRequest__Output, _quorate_v1_SaveBackupResponse>;
  
  Status: grpc.handleUnaryCall<_quorate_v1_StatusRequest__Output, _quorate_v1_StatusResponse>;
  
}

export interface MaintenanceDefinition extends grpc.ServiceDefinition {
  Backup: MethodDefinition<_quorate_v1_BackupRequest, _quorate_v1_BackupPart, _quorate_v1_BackupRequest__Output, _quorate_v1_BackupPart__Output>
  Examine: MethodDefinition<_quorate_v1_ExamineRequest, _quorate_v1_ExamineResponse, _quorate_v1_ExamineRequest__Output, _quorate_v1_ExamineResponse__Output>
  Inspect: MethodDefinition<_quorate_v1_InspectRequest, _quorate_v1_InspectResponse, _quorate_v1_InspectRequest__Output, _quorate_v1_InspectResponse__Output>
  PutState: MethodDefinition<_quorate_v1_PutStateRequest, _quorate_v1_PutStateResponse, _quorate_v1_PutStateRequest__Output, _quorate_v1_PutStateResponse__Output>
  SaveBackup: MethodDefinition<_quorate_v1_SaveBackupRequest, _quorate_v1_SaveBackupResponse, _quorate_v1_SaveBackupRequest__Output, _quorate_v1_SaveBackupResponse__Output>
  Status: MethodDefinition<_quorate_v1_StatusRequest, _quorate_v1_StatusResponse, _quorate_v1_StatusRequest__Output, _quorate_v1_StatusResponse__Output>
}
