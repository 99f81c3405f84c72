/** The workflow types, named as in the Web UI. See README.md. */
export { Cleanup } from './runbooks/cleanup.ts';
export { ControlPlaneCertificates } from './runbooks/control-plane-certificates.ts';
export { ControlPlaneRebuild } from './runbooks/control-plane-rebuild.ts';
export { EtcdQuorumRestore } from './runbooks/etcd-quorum-restore.ts';
export { EtcdRecovery } from './runbooks/etcd-recovery.ts';
export { EtcdSpace } from './runbooks/etcd-space.ts';
export { KubeletAuthRecovery } from './runbooks/kubelet-auth-recovery.ts';
export { KubeletRestart } from './runbooks/kubelet-restart.ts';
export { MasterReplacement } from './runbooks/master-replacement.ts';
export { NodeCertificates } from './runbooks/node-certificates.ts';
export { AddressChange, ConfigurationRepair, ConfigurationRollback } from './runbooks/outage.ts';
// oxlint-disable-next-line import/no-default-export -- Temporal runs it for every other type: the custom runbooks.
export { ListRunbooks, ScriptedRunbook as default } from './runbooks/scripted.ts';

export { AccessCheck } from './access-check.ts';
export { Brake } from './pause.ts';
export { EtcdBackup } from './etcd-backup.ts';
export { HealthCheck } from './health-check.ts';
export { Incident } from './incident.ts';
export { KubeletFollowUp } from './watchdogs/kubelet-follow-up.ts';
export { Notification } from './notification.ts';
export { OldMemberGuard } from './watchdogs/old-member-guard.ts';
export { OverrideLease } from './watchdogs/override-lease.ts';
export { ReplacedMasterGuard } from './watchdogs/replaced-master-guard.ts';
export { ReportCopy } from './report-copy.ts';
export { SharedQueues } from './shared-queues.ts';
export { TerminationWatch } from './watchdogs/termination-watch.ts';
