/** Pairs the name of each cluster with that of the first one that has the same key. Clusters without a key are left out. */
export function duplicates<Cluster extends { name: string }>(
  clusters: readonly Cluster[],
  keyOf: (cluster: Cluster) => string | undefined,
): [name: string, first: string][] {
  return [...Map.groupBy(clusters, keyOf)].flatMap(([key, [first, ...others]]) =>
    key === undefined ? [] : others.map(({ name }): [string, string] => [name, first!.name]),
  );
}
