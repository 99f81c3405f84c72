import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import type { EtcdAlarm, MemberView } from '../../domain/cluster/etcd/member.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type { GatheredObservation } from '../gathered-observation.ts';

/** The members' responses, in the format of `etcdctl -w json`. */
export function etcdFiles({ observation, etcd }: GatheredObservation): [path: string, text: string][] {
  const views =
    etcd?.masters.map(({ view }) => view) ?? observation.masters.flatMap(({ member }) => member ?? []);
  const lister = views.find(({ members }) => members.known);
  if (!lister?.members.known) return [];
  const header = headerOf(lister);
  const members = lister.members.value;
  const urlOf = (id: string) => members.find((member) => member.id === id)?.clientUrls[0] ?? '';
  const responses = {
    member_list: {
      header,
      members: members.map(({ id, name, peerUrls, clientUrls, learner }) => ({
        ID: number(id),
        name,
        peerURLs: peerUrls,
        clientURLs: clientUrls,
        isLearner: learner,
      })),
    },
    endpoint_status: views.flatMap((view) => {
      const [self, status] = [valueOf(view.self), valueOf(view.status)];
      if (!self || !status) return [];
      const { leader, dbSizeBytes, dbInUseBytes, dbQuotaBytes, learner, revision, ...more } = status;
      const Status = {
        header: { ...headerOf(view), revision },
        ...more,
        leader: number(leader),
        dbSize: dbSizeBytes,
        dbSizeInUse: dbInUseBytes,
        ...(dbQuotaBytes === undefined ? {} : { dbSizeQuota: dbQuotaBytes }),
        ...(learner ? { isLearner: true } : {}),
      };
      return [{ Endpoint: urlOf(self.memberId), Status }];
    }),
    endpoint_health: (valueOf(lister.reach) ?? []).map(({ memberId, healthy, detail }) => ({
      endpoint: urlOf(memberId),
      health: healthy,
      error: healthy ? undefined : detail,
    })),
    alarm_list: { header, alarms: alarmsIn(views) },
  };
  return Object.entries(responses).map(([name, response]) => [
    `etcd_info/${name}.json`,
    `${withIds(response)}\n`,
  ]);
}

const alarmNumbers: Record<EtcdAlarm['type'], number> = { NOSPACE: 1, CORRUPT: 2, OTHER: 3 };

function alarmsIn(views: MemberView[]) {
  const alarms = views.flatMap((view) => valueOf(view.alarms) ?? []);
  const once = new Map(alarms.map((alarm) => [`${alarm.memberId} ${alarm.type}`, alarm]));
  return [...once.values()].map(({ memberId, type }) => ({
    memberID: number(memberId),
    alarm: alarmNumbers[type],
  }));
}

function headerOf(view: MemberView) {
  const { clusterId = '0', memberId = '0' } = valueOf(view.self) ?? {};
  return { cluster_id: number(clusterId), member_id: number(memberId) };
}

/** Marks strings to be written as numbers, because JavaScript numbers cannot hold 64-bit IDs. No name contains it. */
const MARK = '\ue000';

function number(hexadecimal: string): string {
  return `${MARK}${decimalId(hexadecimal)}`;
}

function withIds(response: object): string {
  return JSON.stringify(response).replaceAll(new RegExp(`"${MARK}(\\d+)"`, 'g'), '$1');
}
