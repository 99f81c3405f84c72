import type { IncomingHttpHeaders } from 'node:http';
import type { ClusterConfig } from '../../worker/config/inventory.ts';
import type { Gateway } from '../gateway.ts';

/** Paths with their own response and error format, such as the Alertmanager webhook or the approval page. */
export interface Api {
  owns(path: string): boolean;
  /** A trigger's credential is neither required nor looked at. */
  isPublic?: true;
  /** Answered even above the rate limit, so that other traffic cannot take the server out of service. */
  isProbe?: true;
  /** Identifies a signed-in user of a public API, who then has a separate rate limit. */
  userOf?(headers: IncomingHttpHeaders): string | undefined;
  handle(call: ApiRequest, dependencies: ApiDependencies): Promise<ApiResponse>;
  /** Formats an error for this API's clients, including errors raised before the request is routed to it. */
  refuse(problem: Problem, sentence: string): ApiResponse;
}

/** A fully read request. Its caller is authenticated, unless the API is public. */
export interface ApiRequest {
  method: string;
  /** Decoded, without the query. */
  path: string;
  query: URLSearchParams;
  headers: IncomingHttpHeaders;
  /** Parsed JSON; undefined without a body. */
  body: unknown;
  /** `https://host:port` as sent by the caller, for absolute URLs in responses. */
  base: string;
  /** For the run's report: `portal (10.0.0.5)`. For a public API, only the address. */
  caller: string;
}

export interface ApiResponse {
  status: number;
  headers?: Record<string, string>;
  /** A string is sent as plain text, anything else as JSON. */
  body?: string | object;
  log?: RequestLog;
}

/** Log fields for a request, in addition to the response. */
export interface RequestLog {
  caller?: string;
  refused?: string;
  /** Logged but never sent to the client: it may contain host names. */
  because?: string;
  /** The request succeeded, but something needs attention. */
  isWarning?: boolean;
  /** Suppresses the log line of a request that may repeat thousands of times. */
  isRepeated?: boolean;
}

/** The dependencies of an API. They include no cluster credentials. */
export interface ApiDependencies {
  clusters: Record<string, ClusterConfig>;
  /** Whether the inventory lists any. Only the worker loads them, so their names are not known here. */
  hasCustomRunbooks?: boolean;
  /** Fails while Temporal is unreachable, so validate first: an invalid request should be rejected immediately. */
  connect: () => Promise<Gateway>;
}

export const statusOf = {
  BadRequest: 400,
  NotProved: 401,
  NotFound: 404,
  WrongMethod: 405,
  TooSlow: 408,
  Conflict: 409,
  TooLarge: 413,
  TooMany: 429,
  Unavailable: 503,
} as const;

export type Problem = keyof typeof statusOf;
