export interface Health {
  healthy: boolean;
  /** The response, shortened: `ok`, `connection refused`. */
  detail: string;
}
