import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Harness, startHarness } from '../testing/harness.ts';

let api: Harness;
beforeAll(async () => {
  api = await startHarness();
});
afterAll(() => api.server.stop());

const configmaps = '/api/v1/namespaces/default/configmaps';

test.each([configmaps, `${configmaps}/a`])("a read of %s expires on the cluster's clock", async (path) => {
  let isDone = false;
  const response = api.call('GET', `${path}?resourceVersion=999999&timeout=1s`).finally(() => {
    isDone = true;
  });
  await api.simulation.run(900);
  expect(isDone).toBe(false);
  await api.simulation.run(200);
  expect(isDone).toBe(true);
  expect((await response).body).toMatchObject({
    code: 504,
    reason: 'Timeout',
    message: 'Timeout: request did not complete within the allotted timeout',
  });
});

test('a watch outlasts its timeout', async () => {
  const events = (await api.raw('GET', `${configmaps}?watch=1&timeout=1s`)).body!.getReader();
  await api.simulation.run(5000);
  await api.call('POST', configmaps, { metadata: { name: 'late' } });
  expect(new TextDecoder().decode((await events.read()).value)).toContain('"late"');
  await events.cancel();
});
