import { mustRun } from '../../../lib/process.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { SCHEMAS } from './temporal-programs.ts';

export interface Instance {
  /** The directory of the Unix socket. */
  socket: string;
  user: string;
  /** The commands that run psql and temporal-sql-tool as that user. */
  psql: string[];
  sqlTool: string[];
  /** An earlier step creates the instance. */
  isNew: boolean;
}

type Schema = (typeof SCHEMAS)[number];

/** Creates or upgrades Temporal's databases. */
export function schemaSteps(instance: Instance): Promise<Step[]> {
  return Promise.all(
    SCHEMAS.map(async (schema) => {
      const what = `database ${schema.database}`;
      const apply = () => migrate(instance, schema);
      try {
        const current = instance.isNew ? undefined : await versionOf(instance, schema);
        if (current === schema.version) return upToDate(what);
        const details =
          current === undefined ? [] : [`schema ${current} to ${schema.version}; back up first`];
        return writeStep(what, current !== undefined, details, apply);
      } catch {
        return writeStep(what, true, ['only if needed: PostgreSQL cannot be queried yet'], apply);
      }
    }),
  );
}

/** Undefined if the database does not exist. */
async function versionOf(instance: Instance, { database }: Schema): Promise<string | undefined> {
  if (!(await query(instance, `SELECT 1 FROM pg_database WHERE datname = '${database}'`))) return undefined;
  return query(instance, `SELECT curr_version FROM schema_version WHERE db_name = '${database}'`, database);
}

async function migrate(instance: Instance, schema: Schema): Promise<void> {
  const { database, name } = schema;
  const update = ['update-schema', '--schema-name', name];
  if ((await versionOf(instance, schema)) !== undefined) return sqlTool(instance, database, update);
  // Temporal's migrations are not transactional, so a new database gets its final name only when it is
  // complete.
  const unfinished = `${database}_unfinished`;
  await query(instance, `DROP DATABASE IF EXISTS ${unfinished} WITH (FORCE)`);
  await query(instance, `CREATE DATABASE ${unfinished}`);
  await sqlTool(instance, unfinished, ['setup-schema', '--version', '0.0']);
  await sqlTool(instance, unfinished, update);
  await query(instance, `UPDATE schema_version SET db_name = '${database}'`, unfinished);
  await query(instance, `ALTER DATABASE ${unfinished} RENAME TO ${database}`);
}

async function query({ psql, socket }: Instance, sql: string, database = 'postgres'): Promise<string> {
  return (
    await mustRun([...psql, '-XAt', '-h', socket, '-d', database, '-c', sql], { cwd: '/' })
  ).stdout.trim();
}

async function sqlTool(instance: Instance, database: string, args: string[]): Promise<void> {
  const server = ['--plugin=postgres12_pgx', '--port=5432', `--connect-attributes=host=${instance.socket}`];
  await mustRun(
    [...instance.sqlTool, ...server, `--user=${instance.user}`, `--database=${database}`, ...args],
    { cwd: '/' },
  );
}
