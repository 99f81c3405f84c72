import type { ApiResponse, Problem } from '../api.ts';

/** The admin API error codes used here. Clients branch on them. */
type Code =
  | 'Forbidden'
  | 'InternalServerError'
  | 'InvalidParameter'
  | 'InvalidRequestContent'
  | 'InvalidResource'
  | 'InvalidResourceType'
  | 'PropertyChangeNotAllowed'
  | 'RequestNotAllowed'
  | 'ResourceNotFound'
  | 'ThrottlingLimitExceeded';

export function errorResponse(status: number, code: Code, message: string, target = ''): ApiResponse {
  return { status, body: { error: { code, message, target } } };
}

/** `NotProved` maps to 403 instead of 401, as the original API does for unknown callers. */
const problems: Record<Problem, [status: number, code: Code]> = {
  BadRequest: [400, 'InvalidRequestContent'],
  NotProved: [403, 'Forbidden'],
  NotFound: [404, 'ResourceNotFound'],
  WrongMethod: [405, 'RequestNotAllowed'],
  TooSlow: [408, 'InvalidRequestContent'],
  Conflict: [409, 'RequestNotAllowed'],
  TooLarge: [413, 'InvalidResource'],
  TooMany: [429, 'ThrottlingLimitExceeded'],
  Unavailable: [503, 'InternalServerError'],
};

export function refuse(problem: Problem, sentence: string): ApiResponse {
  return errorResponse(...problems[problem], sentence);
}
