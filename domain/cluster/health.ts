export interface Health {
  healthy: boolean;
  /** The response, shortened: `ok`, `connection refused`. */
  detail: string;
  /** etcd does not run on this master, so this is the health of the API server that uses it. */
  isExternal?: true;
}
