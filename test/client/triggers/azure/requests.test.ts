import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Gateway } from '../../../../client/gateway.ts';
import type { Problem } from '../../../../client/triggers/api.ts';
import { azureApi } from '../../../../client/triggers/azure/api.ts';
import type { RecoveryRequest } from '../../../../domain/run/run.ts';
import { waiting } from '../../support/states.ts';
import { callApi, operation, resourceId, run } from './call-api.ts';

const recovery = `/admin${resourceId}/etcdrecovery`;
const task = { properties: { maintenanceTask: 'EtcdRecovery' } };

function opening(state = waiting()) {
  const requests: [RecoveryRequest, string][] = [];
  const gateway: Partial<Gateway> = {
    startRecovery: async (request, runbook) => {
      requests.push([request, runbook]);
      return { ...run, started: requests.length === 1 };
    },
    state: async () => state,
  };
  return { gateway, requests };
}

test('the EtcdRecovery task only requests approval, on behalf of the caller', async () => {
  const { gateway, requests } = opening();
  const { status, headers, body } = await callApi({ method: 'PATCH', body: task }, gateway);
  assert.deepEqual(requests, [
    [{ cluster: 'lab', requester: 'portal (10.0.0.5)', origin: 'trigger' }, 'EtcdRecovery'],
  ]);
  assert.equal(status, 200);
  assert.deepEqual(headers, {
    'Azure-AsyncOperation': `https://cpr.example.com:8443${operation}?api-version=admin`,
  });
  assert.deepEqual(body, {
    id: resourceId,
    name: 'Prod-EU-1',
    type: 'Microsoft.RedHatOpenShift/openShiftClusters',
    location: 'westeurope',
    properties: {
      maintenanceTask: 'EtcdRecovery',
      provisioningState: 'AdminUpdating',
      recovery: {
        cluster: 'lab',
        run: 'recovery/lab',
        waitsFor: '1 approval until 2026-11-22T04:00:04.000Z',
        next: 'cpr approve lab',
      },
    },
  });
});

test('case and a trailing slash in the path are ignored, and the response has the ID from the inventory', async () => {
  for (const path of [resourceId.toLowerCase(), resourceId.toUpperCase(), `${resourceId}/`]) {
    assert.ok(azureApi.owns(path), path);
    const { body } = await callApi({ method: 'PATCH', path, body: task }, opening().gateway);
    assert.equal(body['id'], resourceId);
  }
});

test('the etcdrecovery endpoint reports in plain text what the run is waiting for, with or without an API version', async () => {
  for (const method of ['POST', 'PATCH']) {
    const { gateway, requests } = opening();
    const { status, body } = await callApi({ method, path: recovery, version: '' }, gateway);
    assert.equal(status, 200);
    assert.equal(
      body,
      `EtcdRecovery on lab started: recovery/lab. Nothing is changed until a person
approves the plan.
Waiting for: 1 approval until 2026-11-22T04:00:04.000Z.

  cpr approve lab

Status and outcome:
  https://cpr.example.com:8443${operation}?api-version=admin
`,
    );
    const again = await callApi({ method, path: recovery }, gateway);
    assert.match(JSON.stringify(again.body), /joined/);
    assert.equal(requests.length, 2);
  }
});

test('any other request body is rejected and starts nothing', async () => {
  const cases: [body: unknown, status: number, code: string, target: string][] = [
    [{ properties: { maintenanceTask: 'Reboot' } }, 400, 'InvalidParameter', 'properties.maintenanceTask'],
    [
      { properties: { maintenanceTask: 'etcdrecovery' } },
      400,
      'InvalidParameter',
      'properties.maintenanceTask',
    ],
    [{ properties: { maintenanceTask: '' } }, 400, 'InvalidParameter', 'properties.maintenanceTask'],
    [
      { properties: { maintenanceTask: ['EtcdRecovery'] } },
      400,
      'InvalidParameter',
      'properties.maintenanceTask',
    ],
    [
      { properties: { maintenanceTask: 'OperatorUpdate' } },
      400,
      'RequestNotAllowed',
      'properties.maintenanceTask',
    ],
    [
      { properties: { maintenanceTask: 'Everything' } },
      400,
      'RequestNotAllowed',
      'properties.maintenanceTask',
    ],
    [{ properties: {} }, 400, 'InvalidParameter', 'properties.maintenanceTask'],
    [{}, 400, 'InvalidParameter', 'properties.maintenanceTask'],
    [{ ...task, location: 'westeurope' }, 400, 'PropertyChangeNotAllowed', 'location'],
    [
      { properties: { maintenanceTask: 'EtcdRecovery', operatorFlags: {} } },
      400,
      'PropertyChangeNotAllowed',
      'properties.operatorFlags',
    ],
    [{ properties: 'EtcdRecovery' }, 400, 'InvalidRequestContent', 'properties'],
    [[task], 400, 'InvalidRequestContent', ''],
    [null, 400, 'InvalidRequestContent', ''],
    [undefined, 400, 'InvalidRequestContent', ''],
  ];
  for (const [body, ...expected] of cases) {
    const response = await callApi({ method: 'PATCH', body });
    const { code, message, target } = response.body.error;
    assert.deepEqual([response.status, code, target], expected, JSON.stringify(body));
    assert.match(message, /EtcdRecovery/);
  }
});

test('invalid versions, methods and resources get specific errors before the body is checked', async () => {
  const cases: [call: Parameters<typeof callApi>[0], status: number, code: string][] = [
    [{ version: '' }, 400, 'InvalidResourceType'],
    [{ version: '2023-11-22' }, 400, 'InvalidResourceType'],
    [{ path: operation, version: '' }, 400, 'InvalidResourceType'],
    [{ method: 'DELETE' }, 405, 'RequestNotAllowed'],
    [{ method: 'PUT', body: task }, 405, 'RequestNotAllowed'],
    [{ path: recovery }, 405, 'RequestNotAllowed'],
    [{ path: operation, method: 'PATCH' }, 405, 'RequestNotAllowed'],
    [{ method: 'PATCH', path: `${resourceId}-3`, body: task }, 404, 'ResourceNotFound'],
    [{ method: 'PATCH', path: resourceId.replace('Prod-RG', 'prod'), body: task }, 404, 'ResourceNotFound'],
    [{ path: `${resourceId}/etcdrecovery`, method: 'POST' }, 404, 'ResourceNotFound'],
    [{ path: `/admin${resourceId}`, method: 'PATCH', body: task }, 404, 'ResourceNotFound'],
    [{ path: `/admin${resourceId}/redeployvm`, method: 'POST' }, 404, 'ResourceNotFound'],
    [{ path: '/subscriptions', method: 'PUT' }, 404, 'ResourceNotFound'],
  ];
  for (const [call, ...expected] of cases) {
    const { status, body } = await callApi(call);
    assert.deepEqual([status, body.error.code], expected, JSON.stringify(call));
    assert.deepEqual(Object.keys(body.error), ['code', 'message', 'target']);
  }
});

test('every problem maps to an Azure error code', () => {
  const codes: Record<Problem, [number, string]> = {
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
  for (const [problem, [status, code]] of Object.entries(codes))
    assert.deepEqual(azureApi.refuse(problem as Problem, 'Why.'), {
      status,
      body: { error: { code, message: 'Why.', target: '' } },
    });
});
