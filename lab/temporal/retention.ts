import { Connection } from '@temporalio/client';

const KEPT_DAYS = 90;

/** By default a dev server deletes closed runs after a day, including their reports and which plans were rejected. */
export async function keepClosedRuns(address: string): Promise<void> {
  const connection = await Connection.connect({ address });
  try {
    const seconds = KEPT_DAYS * 86_400;
    await connection.workflowService.updateNamespace({
      namespace: 'default',
      config: { workflowExecutionRetentionTtl: { seconds: seconds as never } },
    });
  } finally {
    await connection.close();
  }
}
