import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AbortRequest as _quorate_v1_AbortRequest, AbortRequest__Output as _quorate_v1_AbortRequest__Output } from './quorate/v1/AbortRequest.ts';
import type { AbortResponse as _quorate_v1_AbortResponse, AbortResponse__Output as _quorate_v1_AbortResponse__Output } from './quorate/v1/AbortResponse.ts';
import type { AcceptCondition as _quorate_v1_AcceptCondition, AcceptCondition__Output as _quorate_v1_AcceptCondition__Output } from './quorate/v1/AcceptCondition.ts';
import type { Accepted as _quorate_v1_Accepted, Accepted__Output as _quorate_v1_Accepted__Output } from './quorate/v1/Accepted.ts';
import type { Accepts as _quorate_v1_Accepts, Accepts__Output as _quorate_v1_Accepts__Output } from './quorate/v1/Accepts.ts';
import type { Announcement as _quorate_v1_Announcement, Announcement__Output as _quorate_v1_Announcement__Output } from './quorate/v1/Announcement.ts';
import type { Attempted as _quorate_v1_Attempted, Attempted__Output as _quorate_v1_Attempted__Output } from './quorate/v1/Attempted.ts';
import type { Ballot as _quorate_v1_Ballot, Ballot__Output as _quorate_v1_Ballot__Output } from './quorate/v1/Ballot.ts';
import type { Change as _quorate_v1_Change, Change__Output as _quorate_v1_Change__Output } from './quorate/v1/Change.ts';
import type { ChangeOptions as _quorate_v1_ChangeOptions, ChangeOptions__Output as _quorate_v1_ChangeOptions__Output } from './quorate/v1/ChangeOptions.ts';
import type { ChangePreview as _quorate_v1_ChangePreview, ChangePreview__Output as _quorate_v1_ChangePreview__Output } from './quorate/v1/ChangePreview.ts';
import type { ChangeProgress as _quorate_v1_ChangeProgress, ChangeProgress__Output as _quorate_v1_ChangeProgress__Output } from './quorate/v1/ChangeProgress.ts';
import type { ChangeRecord as _quorate_v1_ChangeRecord, ChangeRecord__Output as _quorate_v1_ChangeRecord__Output } from './quorate/v1/ChangeRecord.ts';
import type { Chosen as _quorate_v1_Chosen, Chosen__Output as _quorate_v1_Chosen__Output } from './quorate/v1/Chosen.ts';
import type { ClusterClient as _quorate_v1_ClusterClient, ClusterDefinition as _quorate_v1_ClusterDefinition } from './quorate/v1/Cluster.ts';
import type { Collect as _quorate_v1_Collect, Collect__Output as _quorate_v1_Collect__Output } from './quorate/v1/Collect.ts';
import type { Compare as _quorate_v1_Compare, Compare__Output as _quorate_v1_Compare__Output } from './quorate/v1/Compare.ts';
import type { Compared as _quorate_v1_Compared, Compared__Output as _quorate_v1_Compared__Output } from './quorate/v1/Compared.ts';
import type { ConditionalAccept as _quorate_v1_ConditionalAccept, ConditionalAccept__Output as _quorate_v1_ConditionalAccept__Output } from './quorate/v1/ConditionalAccept.ts';
import type { Configuration as _quorate_v1_Configuration, Configuration__Output as _quorate_v1_Configuration__Output } from './quorate/v1/Configuration.ts';
import type { ConfigurationLink as _quorate_v1_ConfigurationLink, ConfigurationLink__Output as _quorate_v1_ConfigurationLink__Output } from './quorate/v1/ConfigurationLink.ts';
import type { ConfigurationLinks as _quorate_v1_ConfigurationLinks, ConfigurationLinks__Output as _quorate_v1_ConfigurationLinks__Output } from './quorate/v1/ConfigurationLinks.ts';
import type { Confirms as _quorate_v1_Confirms, Confirms__Output as _quorate_v1_Confirms__Output } from './quorate/v1/Confirms.ts';
import type { Copies as _quorate_v1_Copies, Copies__Output as _quorate_v1_Copies__Output } from './quorate/v1/Copies.ts';
import type { Cut as _quorate_v1_Cut, Cut__Output as _quorate_v1_Cut__Output } from './quorate/v1/Cut.ts';
import type { CutEpoch as _quorate_v1_CutEpoch, CutEpoch__Output as _quorate_v1_CutEpoch__Output } from './quorate/v1/CutEpoch.ts';
import type { Fetch as _quorate_v1_Fetch, Fetch__Output as _quorate_v1_Fetch__Output } from './quorate/v1/Fetch.ts';
import type { Filled as _quorate_v1_Filled, Filled__Output as _quorate_v1_Filled__Output } from './quorate/v1/Filled.ts';
import type { Follow as _quorate_v1_Follow, Follow__Output as _quorate_v1_Follow__Output } from './quorate/v1/Follow.ts';
import type { Forget as _quorate_v1_Forget, Forget__Output as _quorate_v1_Forget__Output } from './quorate/v1/Forget.ts';
import type { Forward as _quorate_v1_Forward, Forward__Output as _quorate_v1_Forward__Output } from './quorate/v1/Forward.ts';
import type { ForwardedAnswer as _quorate_v1_ForwardedAnswer, ForwardedAnswer__Output as _quorate_v1_ForwardedAnswer__Output } from './quorate/v1/ForwardedAnswer.ts';
import type { ForwardedOperation as _quorate_v1_ForwardedOperation, ForwardedOperation__Output as _quorate_v1_ForwardedOperation__Output } from './quorate/v1/ForwardedOperation.ts';
import type { Frame as _quorate_v1_Frame, Frame__Output as _quorate_v1_Frame__Output } from './quorate/v1/Frame.ts';
import type { Hello as _quorate_v1_Hello, Hello__Output as _quorate_v1_Hello__Output } from './quorate/v1/Hello.ts';
import type { JointSets as _quorate_v1_JointSets, JointSets__Output as _quorate_v1_JointSets__Output } from './quorate/v1/JointSets.ts';
import type { KeyPage as _quorate_v1_KeyPage, KeyPage__Output as _quorate_v1_KeyPage__Output } from './quorate/v1/KeyPage.ts';
import type { KeyProposal as _quorate_v1_KeyProposal, KeyProposal__Output as _quorate_v1_KeyProposal__Output } from './quorate/v1/KeyProposal.ts';
import type { KeyReport as _quorate_v1_KeyReport, KeyReport__Output as _quorate_v1_KeyReport__Output } from './quorate/v1/KeyReport.ts';
import type { Level as _quorate_v1_Level, Level__Output as _quorate_v1_Level__Output } from './quorate/v1/Level.ts';
import type { ListKeys as _quorate_v1_ListKeys, ListKeys__Output as _quorate_v1_ListKeys__Output } from './quorate/v1/ListKeys.ts';
import type { ListRecords as _quorate_v1_ListRecords, ListRecords__Output as _quorate_v1_ListRecords__Output } from './quorate/v1/ListRecords.ts';
import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from './quorate/v1/Member.ts';
import type { MemberAddRequest as _quorate_v1_MemberAddRequest, MemberAddRequest__Output as _quorate_v1_MemberAddRequest__Output } from './quorate/v1/MemberAddRequest.ts';
import type { MemberChangeRequest as _quorate_v1_MemberChangeRequest, MemberChangeRequest__Output as _quorate_v1_MemberChangeRequest__Output } from './quorate/v1/MemberChangeRequest.ts';
import type { MemberListRequest as _quorate_v1_MemberListRequest, MemberListRequest__Output as _quorate_v1_MemberListRequest__Output } from './quorate/v1/MemberListRequest.ts';
import type { MemberListResponse as _quorate_v1_MemberListResponse, MemberListResponse__Output as _quorate_v1_MemberListResponse__Output } from './quorate/v1/MemberListResponse.ts';
import type { MemberRemoveRequest as _quorate_v1_MemberRemoveRequest, MemberRemoveRequest__Output as _quorate_v1_MemberRemoveRequest__Output } from './quorate/v1/MemberRemoveRequest.ts';
import type { MemberReplaceRequest as _quorate_v1_MemberReplaceRequest, MemberReplaceRequest__Output as _quorate_v1_MemberReplaceRequest__Output } from './quorate/v1/MemberReplaceRequest.ts';
import type { MemberReplacement as _quorate_v1_MemberReplacement, MemberReplacement__Output as _quorate_v1_MemberReplacement__Output } from './quorate/v1/MemberReplacement.ts';
import type { MemberSet as _quorate_v1_MemberSet, MemberSet__Output as _quorate_v1_MemberSet__Output } from './quorate/v1/MemberSet.ts';
import type { MemberWatchRequest as _quorate_v1_MemberWatchRequest, MemberWatchRequest__Output as _quorate_v1_MemberWatchRequest__Output } from './quorate/v1/MemberWatchRequest.ts';
import type { MemberWatchResponse as _quorate_v1_MemberWatchResponse, MemberWatchResponse__Output as _quorate_v1_MemberWatchResponse__Output } from './quorate/v1/MemberWatchResponse.ts';
import type { Met as _quorate_v1_Met, Met__Output as _quorate_v1_Met__Output } from './quorate/v1/Met.ts';
import type { Nothing as _quorate_v1_Nothing, Nothing__Output as _quorate_v1_Nothing__Output } from './quorate/v1/Nothing.ts';
import type { Observed as _quorate_v1_Observed, Observed__Output as _quorate_v1_Observed__Output } from './quorate/v1/Observed.ts';
import type { Pause as _quorate_v1_Pause, Pause__Output as _quorate_v1_Pause__Output } from './quorate/v1/Pause.ts';
import type { PeerClient as _quorate_v1_PeerClient, PeerDefinition as _quorate_v1_PeerDefinition } from './quorate/v1/Peer.ts';
import type { PeerMessage as _quorate_v1_PeerMessage, PeerMessage__Output as _quorate_v1_PeerMessage__Output } from './quorate/v1/PeerMessage.ts';
import type { Prepare as _quorate_v1_Prepare, Prepare__Output as _quorate_v1_Prepare__Output } from './quorate/v1/Prepare.ts';
import type { PrepareAll as _quorate_v1_PrepareAll, PrepareAll__Output as _quorate_v1_PrepareAll__Output } from './quorate/v1/PrepareAll.ts';
import type { Probed as _quorate_v1_Probed, Probed__Output as _quorate_v1_Probed__Output } from './quorate/v1/Probed.ts';
import type { Promised as _quorate_v1_Promised, Promised__Output as _quorate_v1_Promised__Output } from './quorate/v1/Promised.ts';
import type { PromisedAll as _quorate_v1_PromisedAll, PromisedAll__Output as _quorate_v1_PromisedAll__Output } from './quorate/v1/PromisedAll.ts';
import type { Proposal as _quorate_v1_Proposal, Proposal__Output as _quorate_v1_Proposal__Output } from './quorate/v1/Proposal.ts';
import type { ReadView as _quorate_v1_ReadView, ReadView__Output as _quorate_v1_ReadView__Output } from './quorate/v1/ReadView.ts';
import type { Reads as _quorate_v1_Reads, Reads__Output as _quorate_v1_Reads__Output } from './quorate/v1/Reads.ts';
import type { ReconfigurationStatusRequest as _quorate_v1_ReconfigurationStatusRequest, ReconfigurationStatusRequest__Output as _quorate_v1_ReconfigurationStatusRequest__Output } from './quorate/v1/ReconfigurationStatusRequest.ts';
import type { ReconfigurationStatusResponse as _quorate_v1_ReconfigurationStatusResponse, ReconfigurationStatusResponse__Output as _quorate_v1_ReconfigurationStatusResponse__Output } from './quorate/v1/ReconfigurationStatusResponse.ts';
import type { ReconfigureRequest as _quorate_v1_ReconfigureRequest, ReconfigureRequest__Output as _quorate_v1_ReconfigureRequest__Output } from './quorate/v1/ReconfigureRequest.ts';
import type { RecordPage as _quorate_v1_RecordPage, RecordPage__Output as _quorate_v1_RecordPage__Output } from './quorate/v1/RecordPage.ts';
import type { RecordSummary as _quorate_v1_RecordSummary, RecordSummary__Output as _quorate_v1_RecordSummary__Output } from './quorate/v1/RecordSummary.ts';
import type { Refused as _quorate_v1_Refused, Refused__Output as _quorate_v1_Refused__Output } from './quorate/v1/Refused.ts';
import type { Relay as _quorate_v1_Relay, Relay__Output as _quorate_v1_Relay__Output } from './quorate/v1/Relay.ts';
import type { Relayed as _quorate_v1_Relayed, Relayed__Output as _quorate_v1_Relayed__Output } from './quorate/v1/Relayed.ts';
import type { Reserve as _quorate_v1_Reserve, Reserve__Output as _quorate_v1_Reserve__Output } from './quorate/v1/Reserve.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { Scan as _quorate_v1_Scan, Scan__Output as _quorate_v1_Scan__Output } from './quorate/v1/Scan.ts';
import type { ScanPage as _quorate_v1_ScanPage, ScanPage__Output as _quorate_v1_ScanPage__Output } from './quorate/v1/ScanPage.ts';
import type { Sighting as _quorate_v1_Sighting, Sighting__Output as _quorate_v1_Sighting__Output } from './quorate/v1/Sighting.ts';
import type { Standing as _quorate_v1_Standing, Standing__Output as _quorate_v1_Standing__Output } from './quorate/v1/Standing.ts';
import type { TargetMembers as _quorate_v1_TargetMembers, TargetMembers__Output as _quorate_v1_TargetMembers__Output } from './quorate/v1/TargetMembers.ts';
import type { Ticket as _quorate_v1_Ticket, Ticket__Output as _quorate_v1_Ticket__Output } from './quorate/v1/Ticket.ts';
import type { Told as _quorate_v1_Told, Told__Output as _quorate_v1_Told__Output } from './quorate/v1/Told.ts';
import type { UpgradeRequest as _quorate_v1_UpgradeRequest, UpgradeRequest__Output as _quorate_v1_UpgradeRequest__Output } from './quorate/v1/UpgradeRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      AbortRequest: MessageTypeDefinition<_quorate_v1_AbortRequest, _quorate_v1_AbortRequest__Output>
      AbortResponse: MessageTypeDefinition<_quorate_v1_AbortResponse, _quorate_v1_AbortResponse__Output>
      AcceptCondition: MessageTypeDefinition<_quorate_v1_AcceptCondition, _quorate_v1_AcceptCondition__Output>
      Accepted: MessageTypeDefinition<_quorate_v1_Accepted, _quorate_v1_Accepted__Output>
      Accepts: MessageTypeDefinition<_quorate_v1_Accepts, _quorate_v1_Accepts__Output>
      Announcement: MessageTypeDefinition<_quorate_v1_Announcement, _quorate_v1_Announcement__Output>
      Attempted: MessageTypeDefinition<_quorate_v1_Attempted, _quorate_v1_Attempted__Output>
      Ballot: MessageTypeDefinition<_quorate_v1_Ballot, _quorate_v1_Ballot__Output>
      Change: MessageTypeDefinition<_quorate_v1_Change, _quorate_v1_Change__Output>
      ChangeOptions: MessageTypeDefinition<_quorate_v1_ChangeOptions, _quorate_v1_ChangeOptions__Output>
      ChangePreview: MessageTypeDefinition<_quorate_v1_ChangePreview, _quorate_v1_ChangePreview__Output>
      ChangeProgress: MessageTypeDefinition<_quorate_v1_ChangeProgress, _quorate_v1_ChangeProgress__Output>
      ChangeRecord: MessageTypeDefinition<_quorate_v1_ChangeRecord, _quorate_v1_ChangeRecord__Output>
      Chosen: MessageTypeDefinition<_quorate_v1_Chosen, _quorate_v1_Chosen__Output>
      Cluster: SubtypeConstructor<typeof grpc.Client, _quorate_v1_ClusterClient> & { service: _quorate_v1_ClusterDefinition }
      Collect: MessageTypeDefinition<_quorate_v1_Collect, _quorate_v1_Collect__Output>
      Compare: MessageTypeDefinition<_quorate_v1_Compare, _quorate_v1_Compare__Output>
      Compared: MessageTypeDefinition<_quorate_v1_Compared, _quorate_v1_Compared__Output>
      ConditionalAccept: MessageTypeDefinition<_quorate_v1_ConditionalAccept, _quorate_v1_ConditionalAccept__Output>
      Configuration: MessageTypeDefinition<_quorate_v1_Configuration, _quorate_v1_Configuration__Output>
      ConfigurationLink: MessageTypeDefinition<_quorate_v1_ConfigurationLink, _quorate_v1_ConfigurationLink__Output>
      ConfigurationLinks: MessageTypeDefinition<_quorate_v1_ConfigurationLinks, _quorate_v1_ConfigurationLinks__Output>
      Confirms: MessageTypeDefinition<_quorate_v1_Confirms, _quorate_v1_Confirms__Output>
      Copies: MessageTypeDefinition<_quorate_v1_Copies, _quorate_v1_Copies__Output>
      Cut: MessageTypeDefinition<_quorate_v1_Cut, _quorate_v1_Cut__Output>
      CutEpoch: MessageTypeDefinition<_quorate_v1_CutEpoch, _quorate_v1_CutEpoch__Output>
      Fetch: MessageTypeDefinition<_quorate_v1_Fetch, _quorate_v1_Fetch__Output>
      Filled: MessageTypeDefinition<_quorate_v1_Filled, _quorate_v1_Filled__Output>
      Follow: MessageTypeDefinition<_quorate_v1_Follow, _quorate_v1_Follow__Output>
      Forget: MessageTypeDefinition<_quorate_v1_Forget, _quorate_v1_Forget__Output>
      Forward: MessageTypeDefinition<_quorate_v1_Forward, _quorate_v1_Forward__Output>
      ForwardedAnswer: MessageTypeDefinition<_quorate_v1_ForwardedAnswer, _quorate_v1_ForwardedAnswer__Output>
      ForwardedOperation: MessageTypeDefinition<_quorate_v1_ForwardedOperation, _quorate_v1_ForwardedOperation__Output>
      Frame: MessageTypeDefinition<_quorate_v1_Frame, _quorate_v1_Frame__Output>
      Hello: MessageTypeDefinition<_quorate_v1_Hello, _quorate_v1_Hello__Output>
      JointSets: MessageTypeDefinition<_quorate_v1_JointSets, _quorate_v1_JointSets__Output>
      KeyPage: MessageTypeDefinition<_quorate_v1_KeyPage, _quorate_v1_KeyPage__Output>
      KeyProposal: MessageTypeDefinition<_quorate_v1_KeyProposal, _quorate_v1_KeyProposal__Output>
      KeyReport: MessageTypeDefinition<_quorate_v1_KeyReport, _quorate_v1_KeyReport__Output>
      Level: MessageTypeDefinition<_quorate_v1_Level, _quorate_v1_Level__Output>
      ListKeys: MessageTypeDefinition<_quorate_v1_ListKeys, _quorate_v1_ListKeys__Output>
      ListRecords: MessageTypeDefinition<_quorate_v1_ListRecords, _quorate_v1_ListRecords__Output>
      Member: MessageTypeDefinition<_quorate_v1_Member, _quorate_v1_Member__Output>
      MemberAddRequest: MessageTypeDefinition<_quorate_v1_MemberAddRequest, _quorate_v1_MemberAddRequest__Output>
      MemberChangeRequest: MessageTypeDefinition<_quorate_v1_MemberChangeRequest, _quorate_v1_MemberChangeRequest__Output>
      MemberListRequest: MessageTypeDefinition<_quorate_v1_MemberListRequest, _quorate_v1_MemberListRequest__Output>
      MemberListResponse: MessageTypeDefinition<_quorate_v1_MemberListResponse, _quorate_v1_MemberListResponse__Output>
      MemberRemoveRequest: MessageTypeDefinition<_quorate_v1_MemberRemoveRequest, _quorate_v1_MemberRemoveRequest__Output>
      MemberReplaceRequest: MessageTypeDefinition<_quorate_v1_MemberReplaceRequest, _quorate_v1_MemberReplaceRequest__Output>
      MemberReplacement: MessageTypeDefinition<_quorate_v1_MemberReplacement, _quorate_v1_MemberReplacement__Output>
      MemberSet: MessageTypeDefinition<_quorate_v1_MemberSet, _quorate_v1_MemberSet__Output>
      MemberWatchRequest: MessageTypeDefinition<_quorate_v1_MemberWatchRequest, _quorate_v1_MemberWatchRequest__Output>
      MemberWatchResponse: MessageTypeDefinition<_quorate_v1_MemberWatchResponse, _quorate_v1_MemberWatchResponse__Output>
      Met: MessageTypeDefinition<_quorate_v1_Met, _quorate_v1_Met__Output>
      Nothing: MessageTypeDefinition<_quorate_v1_Nothing, _quorate_v1_Nothing__Output>
      Observed: MessageTypeDefinition<_quorate_v1_Observed, _quorate_v1_Observed__Output>
      Pause: MessageTypeDefinition<_quorate_v1_Pause, _quorate_v1_Pause__Output>
      Peer: SubtypeConstructor<typeof grpc.Client, _quorate_v1_PeerClient> & { service: _quorate_v1_PeerDefinition }
      PeerMessage: MessageTypeDefinition<_quorate_v1_PeerMessage, _quorate_v1_PeerMessage__Output>
      Prepare: MessageTypeDefinition<_quorate_v1_Prepare, _quorate_v1_Prepare__Output>
      PrepareAll: MessageTypeDefinition<_quorate_v1_PrepareAll, _quorate_v1_PrepareAll__Output>
      Probed: MessageTypeDefinition<_quorate_v1_Probed, _quorate_v1_Probed__Output>
      Promised: MessageTypeDefinition<_quorate_v1_Promised, _quorate_v1_Promised__Output>
      PromisedAll: MessageTypeDefinition<_quorate_v1_PromisedAll, _quorate_v1_PromisedAll__Output>
      Proposal: MessageTypeDefinition<_quorate_v1_Proposal, _quorate_v1_Proposal__Output>
      ReadView: MessageTypeDefinition<_quorate_v1_ReadView, _quorate_v1_ReadView__Output>
      Reads: MessageTypeDefinition<_quorate_v1_Reads, _quorate_v1_Reads__Output>
      ReconfigurationStatusRequest: MessageTypeDefinition<_quorate_v1_ReconfigurationStatusRequest, _quorate_v1_ReconfigurationStatusRequest__Output>
      ReconfigurationStatusResponse: MessageTypeDefinition<_quorate_v1_ReconfigurationStatusResponse, _quorate_v1_ReconfigurationStatusResponse__Output>
      ReconfigureRequest: MessageTypeDefinition<_quorate_v1_ReconfigureRequest, _quorate_v1_ReconfigureRequest__Output>
      RecordPage: MessageTypeDefinition<_quorate_v1_RecordPage, _quorate_v1_RecordPage__Output>
      RecordSummary: MessageTypeDefinition<_quorate_v1_RecordSummary, _quorate_v1_RecordSummary__Output>
      Refused: MessageTypeDefinition<_quorate_v1_Refused, _quorate_v1_Refused__Output>
      Relay: MessageTypeDefinition<_quorate_v1_Relay, _quorate_v1_Relay__Output>
      Relayed: MessageTypeDefinition<_quorate_v1_Relayed, _quorate_v1_Relayed__Output>
      Reserve: MessageTypeDefinition<_quorate_v1_Reserve, _quorate_v1_Reserve__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      Scan: MessageTypeDefinition<_quorate_v1_Scan, _quorate_v1_Scan__Output>
      ScanPage: MessageTypeDefinition<_quorate_v1_ScanPage, _quorate_v1_ScanPage__Output>
      Sighting: MessageTypeDefinition<_quorate_v1_Sighting, _quorate_v1_Sighting__Output>
      Standing: MessageTypeDefinition<_quorate_v1_Standing, _quorate_v1_Standing__Output>
      TargetMembers: MessageTypeDefinition<_quorate_v1_TargetMembers, _quorate_v1_TargetMembers__Output>
      Ticket: MessageTypeDefinition<_quorate_v1_Ticket, _quorate_v1_Ticket__Output>
      Told: MessageTypeDefinition<_quorate_v1_Told, _quorate_v1_Told__Output>
      UpgradeRequest: MessageTypeDefinition<_quorate_v1_UpgradeRequest, _quorate_v1_UpgradeRequest__Output>
    }
  }
}

