/** The workflow types, named as in the Web UI. See README.md. */
export { Cleanup } from './cleanup/workflow.ts';
export { ControlPlaneCertificates } from './control-plane-certificates/workflow.ts';
export { ControlPlaneRebuild } from './control-plane-rebuild/workflow.ts';
export { EtcdQuorumRestore } from './etcd-quorum-restore/workflow.ts';
export { EtcdRecovery } from './etcd-recovery/workflow.ts';
export { EtcdSpace } from './etcd-space/workflow.ts';
export { KubeletAuthRecovery } from './kubelet-auth-recovery/workflow.ts';
export { KubeletRestart } from './kubelet-restart/workflow.ts';
export { MasterReplacement } from './master-replacement/workflow.ts';
export { NodeCertificates } from './node-certificates/workflow.ts';
export { StaticPodRevision } from './static-pod-revision/workflow.ts';
export { AddressChange, ConfigurationRepair, ConfigurationRollback } from './scripted/workflow.ts';
// oxlint-disable-next-line import/no-default-export -- Temporal runs it for every other type: the custom runbooks.
export { ListRunbooks, CustomRunbook as default } from './scripted/workflow.ts';

export { AccessCheck } from './services/access-check.ts';
export { Brake } from './services/pause.ts';
export { EtcdBackup } from './services/etcd-backup.ts';
export { HealthCheck } from './health-check/workflow.ts';
export { Incident } from './services/incident.ts';
export { KubeletFollowUp } from './watchdogs/kubelet-follow-up.ts';
export { Notification } from './services/notification.ts';
export { OldMemberGuard } from './watchdogs/old-member-guard.ts';
export { OverrideLease } from './watchdogs/override-lease.ts';
export { ReplacedMasterGuard } from './watchdogs/replaced-master-guard.ts';
export { ReportCopy } from './services/report-copy.ts';
export { SharedQueues } from './services/shared-queues.ts';
export { TerminationWatch } from './watchdogs/termination-watch.ts';
