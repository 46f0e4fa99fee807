// Original file: quorate/v1/lease.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { LeaseGrantRequest as _quorate_v1_LeaseGrantRequest, LeaseGrantRequest__Output as _quorate_v1_LeaseGrantRequest__Output } from '../../quorate/v1/LeaseGrantRequest.ts';
import type { LeaseGrantResponse as _quorate_v1_LeaseGrantResponse, LeaseGrantResponse__Output as _quorate_v1_LeaseGrantResponse__Output } from '../../quorate/v1/LeaseGrantResponse.ts';
import type { LeaseKeepAliveRequest as _quorate_v1_LeaseKeepAliveRequest, LeaseKeepAliveRequest__Output as _quorate_v1_LeaseKeepAliveRequest__Output } from '../../quorate/v1/LeaseKeepAliveRequest.ts';
import type { LeaseKeepAliveResponse as _quorate_v1_LeaseKeepAliveResponse, LeaseKeepAliveResponse__Output as _quorate_v1_LeaseKeepAliveResponse__Output } from '../../quorate/v1/LeaseKeepAliveResponse.ts';
import type { LeaseListRequest as _quorate_v1_LeaseListRequest, LeaseListRequest__Output as _quorate_v1_LeaseListRequest__Output } from '../../quorate/v1/LeaseListRequest.ts';
import type { LeaseListResponse as _quorate_v1_LeaseListResponse, LeaseListResponse__Output as _quorate_v1_LeaseListResponse__Output } from '../../quorate/v1/LeaseListResponse.ts';
import type { LeasePutOnceRequest as _quorate_v1_LeasePutOnceRequest, LeasePutOnceRequest__Output as _quorate_v1_LeasePutOnceRequest__Output } from '../../quorate/v1/LeasePutOnceRequest.ts';
import type { LeasePutRequest as _quorate_v1_LeasePutRequest, LeasePutRequest__Output as _quorate_v1_LeasePutRequest__Output } from '../../quorate/v1/LeasePutRequest.ts';
import type { LeaseRevokeRequest as _quorate_v1_LeaseRevokeRequest, LeaseRevokeRequest__Output as _quorate_v1_LeaseRevokeRequest__Output } from '../../quorate/v1/LeaseRevokeRequest.ts';
import type { LeaseRevokeResponse as _quorate_v1_LeaseRevokeResponse, LeaseRevokeResponse__Output as _quorate_v1_LeaseRevokeResponse__Output } from '../../quorate/v1/LeaseRevokeResponse.ts';
import type { LeaseTimeToLiveRequest as _quorate_v1_LeaseTimeToLiveRequest, LeaseTimeToLiveRequest__Output as _quorate_v1_LeaseTimeToLiveRequest__Output } from '../../quorate/v1/LeaseTimeToLiveRequest.ts';
import type { LeaseTimeToLiveResponse as _quorate_v1_LeaseTimeToLiveResponse, LeaseTimeToLiveResponse__Output as _quorate_v1_LeaseTimeToLiveResponse__Output } from '../../quorate/v1/LeaseTimeToLiveResponse.ts';
import type { PutResponse as _quorate_v1_PutResponse, PutResponse__Output as _quorate_v1_PutResponse__Output } from '../../quorate/v1/PutResponse.ts';

export interface LeaseClient extends grpc.Client {
  Grant(argument: _quorate_v1_LeaseGrantRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  Grant(argument: _quorate_v1_LeaseGrantRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  Grant(argument: _quorate_v1_LeaseGrantRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  Grant(argument: _quorate_v1_LeaseGrantRequest, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  grant(argument: _quorate_v1_LeaseGrantRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  grant(argument: _quorate_v1_LeaseGrantRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  grant(argument: _quorate_v1_LeaseGrantRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  grant(argument: _quorate_v1_LeaseGrantRequest, callback: grpc.requestCallback<_quorate_v1_LeaseGrantResponse__Output>): grpc.ClientUnaryCall;
  
  KeepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  KeepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  KeepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  KeepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  keepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  keepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  keepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  keepAlive(argument: _quorate_v1_LeaseKeepAliveRequest, callback: grpc.requestCallback<_quorate_v1_LeaseKeepAliveResponse__Output>): grpc.ClientUnaryCall;
  
  List(argument: _quorate_v1_LeaseListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_LeaseListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_LeaseListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_LeaseListRequest, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_LeaseListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_LeaseListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_LeaseListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_LeaseListRequest, callback: grpc.requestCallback<_quorate_v1_LeaseListResponse__Output>): grpc.ClientUnaryCall;
  
  Put(argument: _quorate_v1_LeasePutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_LeasePutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_LeasePutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_LeasePutRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_LeasePutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_LeasePutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_LeasePutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_LeasePutRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  
  PutOnce(argument: _quorate_v1_LeasePutOnceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  PutOnce(argument: _quorate_v1_LeasePutOnceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  PutOnce(argument: _quorate_v1_LeasePutOnceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  PutOnce(argument: _quorate_v1_LeasePutOnceRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  putOnce(argument: _quorate_v1_LeasePutOnceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  putOnce(argument: _quorate_v1_LeasePutOnceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  putOnce(argument: _quorate_v1_LeasePutOnceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  putOnce(argument: _quorate_v1_LeasePutOnceRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  
  Revoke(argument: _quorate_v1_LeaseRevokeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  Revoke(argument: _quorate_v1_LeaseRevokeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  Revoke(argument: _quorate_v1_LeaseRevokeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  Revoke(argument: _quorate_v1_LeaseRevokeRequest, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  revoke(argument: _quorate_v1_LeaseRevokeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  revoke(argument: _quorate_v1_LeaseRevokeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  revoke(argument: _quorate_v1_LeaseRevokeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  revoke(argument: _quorate_v1_LeaseRevokeRequest, callback: grpc.requestCallback<_quorate_v1_LeaseRevokeResponse__Output>): grpc.ClientUnaryCall;
  
  TimeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  TimeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  TimeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  TimeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  timeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  timeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  timeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  timeToLive(argument: _quorate_v1_LeaseTimeToLiveRequest, callback: grpc.requestCallback<_quorate_v1_LeaseTimeToLiveResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface LeaseHandlers extends grpc.UntypedServiceImplementation {
  Grant: grpc.handleUnaryCall<_quorate_v1_LeaseGrantRequest__Output, _quorate_v1_LeaseGrantResponse>;
  
  KeepAlive: grpc.handleUnaryCall<_quorate_v1_LeaseKeepAliveRequest__Output, _quorate_v1_LeaseKeepAliveResponse>;
  
  List: grpc.handleUnaryCall<_quorate_v1_LeaseListRequest__Output, _quorate_v1_LeaseListResponse>;
  
  Put: grpc.handleUnaryCall<_quorate_v1_LeasePutRequest__Output, _quorate_v1_PutResponse>;
  
  PutOnce: grpc.handleUnaryCall<_quorate_v1_LeasePutOnceRequest__Output, _quorate_v1_PutResponse>;
  
  Revoke: grpc.handleUnaryCall<_quorate_v1_LeaseRevokeRequest__Output, _quorate_v1_LeaseRevokeResponse>;
  
  TimeToLive: grpc.handleUnaryCall<_quorate_v1_LeaseTimeToLiveRequest__Output, _quorate_v1_LeaseTimeToLiveResponse>;
  
}

export interface LeaseDefinition extends grpc.ServiceDefinition {
  Grant: MethodDefinition<_quorate_v1_LeaseGrantRequest, _quorate_v1_LeaseGrantResponse, _quorate_v1_LeaseGrantRequest__Output, _quorate_v1_LeaseGrantResponse__Output>
  KeepAlive: MethodDefinition<_quorate_v1_LeaseKeepAliveRequest, _quorate_v1_LeaseKeepAliveResponse, _quorate_v1_LeaseKeepAliveRequest__Output, _quorate_v1_LeaseKeepAliveResponse__Output>
  List: MethodDefinition<_quorate_v1_LeaseListRequest, _quorate_v1_LeaseListResponse, _quorate_v1_LeaseListRequest__Output, _quorate_v1_LeaseListResponse__Output>
  Put: MethodDefinition<_quorate_v1_LeasePutRequest, _quorate_v1_PutResponse, _quorate_v1_LeasePutRequest__Output, _quorate_v1_PutResponse__Output>
  PutOnce: MethodDefinition<_quorate_v1_LeasePutOnceRequest, _quorate_v1_PutResponse, _quorate_v1_LeasePutOnceRequest__Output, _quorate_v1_PutResponse__Output>
  Revoke: MethodDefinition<_quorate_v1_LeaseRevokeRequest, _quorate_v1_LeaseRevokeResponse, _quorate_v1_LeaseRevokeRequest__Output, _quorate_v1_LeaseRevokeResponse__Output>
  TimeToLive: MethodDefinition<_quorate_v1_LeaseTimeToLiveRequest, _quorate_v1_LeaseTimeToLiveResponse, _quorate_v1_LeaseTimeToLiveRequest__Output, _quorate_v1_LeaseTimeToLiveResponse__Output>
}
