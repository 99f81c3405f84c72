import { z } from 'zod';
import type { Component } from '../../../../domain/cluster/host/programs.ts';
import { linesOf } from '../../../connections/node/script-values.ts';

/** Parses the output of `lib/reference/stored-objects.sh`. */

/** The component's container in the newest mirror pod that was ready. */
export interface WorkingPod {
  image: string;
  command: string[];
  env: { name: string; value?: string }[];
  volumeMounts: { mountPath: string; name: string; readOnly?: true }[];
  volumes: { hostPath: { path: string; type?: string }; name: string }[];
  /** Every value that was read, including resource amounts. */
  values: Set<string>;
}

type Field = [name: string, value: string];

export interface StoredObject {
  key: string;
  /** Zero in the WAL, whose records are in order and at least as new as the database's. */
  revision: number;
  fields: Field[];
}

/** Oldest first. */
export function parseStoredObjects(text: string): StoredObject[] {
  const objects = text
    .split(/^object /m)
    .slice(1)
    .map((entry) => {
      const [head = '', ...lines] = linesOf(entry);
      const [key = '', revision] = head.split(' ');
      return { key, revision: Number(revision), fields: lines.map(fieldIn) };
    });
  const order = ({ revision }: StoredObject) => revision || Number.MAX_SAFE_INTEGER;
  return objects.toSorted((one, other) => order(one) - order(other));
}

function fieldIn(line: string): Field {
  const [, name = '', value = ''] = /^(\S+) ?(.*)/s.exec(line) ?? [];
  return [name, value.replaceAll(/\\(.)/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped))];
}

const configMapSchema = z.object({ data: z.record(z.string(), z.string()) });

/** `fromApi`: the ConfigMap as JSON, or empty if the API did not respond. */
export function configMapEntry(
  objects: StoredObject[],
  name: string,
  entry: string,
  fromApi = '',
): string | undefined {
  try {
    return configMapSchema.parse(JSON.parse(fromApi)).data[entry];
  } catch {
    const { fields = [] } = objects.findLast(({ key }) => key.endsWith(`/${name}`)) ?? {};
    return groupsOf(fields, 'entry')
      .find((group) => group.get('entry') === entry)
      ?.get('data');
  }
}

export function lastWorkingPod(objects: StoredObject[], component: Component): WorkingPod | undefined {
  const pod = objects.findLast(
    ({ key, fields }) =>
      key.startsWith(`/registry/pods/kube-system/${component}-`) &&
      groupsOf(fields, 'condition').some(
        (group) => group.get('condition') === 'ContainersReady' && group.get('status') === 'True',
      ),
  );
  const start = pod?.fields.findIndex(([name, value]) => name === 'container' && value === component) ?? -1;
  if (!pod || start === -1) return undefined;
  const end = pod.fields.findIndex(([name], index) => name === 'container' && index > start);
  const container = pod.fields.slice(start, end === -1 ? undefined : end);
  return {
    image: container.find(([name]) => name === 'image')?.[1] ?? '',
    command: container.flatMap(([name, value]) => (name === 'word' ? value : [])),
    env: groupsOf(container, 'variable').map(variableOf),
    volumeMounts: groupsOf(container, 'mount').map(mountOf),
    volumes: groupsOf(pod.fields, 'volume').flatMap((group) => volumeOf(group) ?? []),
    values: new Set(pod.fields.map(([, value]) => value)),
  };
}

function variableOf(group: Map<string, string>): WorkingPod['env'][number] {
  const value = group.get('value');
  return { name: group.get('variable')!, ...(value && { value }) };
}

function mountOf(group: Map<string, string>): WorkingPod['volumeMounts'][number] {
  return {
    mountPath: group.get('mountPath') ?? '',
    name: group.get('mount')!,
    ...(group.get('readOnly') === '1' && { readOnly: true }),
  };
}

function volumeOf(group: Map<string, string>): WorkingPod['volumes'][number] | undefined {
  const [path, type] = [group.get('hostPath'), group.get('type')];
  return path ? { hostPath: { path, ...(type && { type }) }, name: group.get('volume')! } : undefined;
}

/** The fields of each repeated message, which starts with the field `first`. */
function groupsOf(fields: Field[], first: string): Map<string, string>[] {
  const groups: Map<string, string>[] = [];
  for (const [name, value] of fields) {
    if (name === first) groups.push(new Map());
    if (!groups.at(-1)?.has(name)) groups.at(-1)?.set(name, value);
  }
  return groups;
}
