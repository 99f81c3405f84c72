export interface Health {
  healthy: boolean;
  /** The response, shortened: `ok`, `connection refused`. */
  detail: string;
  /** etcd is not a static pod. Unless it runs under systemd here, this is the health of the API server that uses it. */
  isExternal?: true;
}
