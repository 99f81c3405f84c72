import type { LogLevel, Logger as TemporalLogger } from '@temporalio/worker';
import { type LoggerOptions, pino, type Logger as Pino } from 'pino';
import { removeSecrets } from './secrets.ts';

export type { Pino as Logger };

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error'] as const;

export interface LogOptions {
  level?: (typeof logLevels)[number];
  /** A path or file descriptor. Defaults to standard output. */
  destination?: number | string;
}

/** Writes one JSON object per line, with secrets redacted from the serialized line. */
export function createLogger({ level = 'info', destination = 1 }: LogOptions = {}): Pino {
  const options: LoggerOptions = {
    level,
    base: { service: 'control-plane-recovery' },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
    // pino expects errors as `err`, but the SDK logs them as `error`: without this they would appear as `{}`.
    serializers: { error: pino.stdSerializers.errWithCause },
    hooks: { streamWrite: removeSecrets },
  };
  return pino(options, pino.destination({ dest: destination, mkdir: true, sync: true }));
}

/** The SDK warns about this for every cluster queue, where it is intended. */
const noWorkflows = 'No workflows registered, not polling for workflow tasks';

/** Adapts the logger for the SDK, workflows and activities. */
export function temporalLogger(logger: Pino): TemporalLogger {
  const log = (level: LogLevel, message: string, meta?: object) => {
    if (message === noWorkflows) return;
    const line = logger[level === 'WARN' ? 'warn' : (level.toLowerCase() as 'info')].bind(logger);
    line({ ...meta }, message);
  };
  return {
    log,
    trace: (message, meta) => log('TRACE', message, meta),
    debug: (message, meta) => log('DEBUG', message, meta),
    info: (message, meta) => log('INFO', message, meta),
    warn: (message, meta) => log('WARN', message, meta),
    error: (message, meta) => log('ERROR', message, meta),
  };
}
