import type { ClusterConfig } from '../../worker/config/inventory.ts';
import type { Gateway } from '../gateway.ts';

/** An API with its own response and error format: the admin API, the Alertmanager webhook, or the recoveries API. */
export interface Api {
  owns(path: string): boolean;
  handle(call: ApiRequest, dependencies: ApiDependencies): Promise<ApiResponse>;
  /** Formats an error for this API's clients, including errors raised before the request is routed to it. */
  refuse(problem: Problem, sentence: string): ApiResponse;
}

/** A fully read request from an authenticated caller. */
export interface ApiRequest {
  method: string;
  /** Decoded, without the query. */
  path: string;
  query: URLSearchParams;
  /** Parsed JSON; undefined without a body. */
  body: unknown;
  /** `https://host:port` as sent by the caller, for absolute URLs in responses. */
  base: string;
  /** For the run's report: `portal (10.0.0.5)`. */
  caller: string;
}

export interface ApiResponse {
  status: number;
  headers?: Record<string, string>;
  /** A string is sent as plain text, anything else as JSON. */
  body?: string | object;
}

/** The dependencies of an API. They include no cluster credentials. */
export interface ApiDependencies {
  clusters: Record<string, ClusterConfig>;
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
