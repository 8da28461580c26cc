// Follows the steps of Knative's getting-started and autoscale-go tutorials on Linux nodes, with shorter waits.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { alarms, why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

skipIf(noImage).describe('tutorials', { timeout: 600_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux' });
    await c.ok('kn quickstart kind');
    const data = { 'stable-window': '6s', 'scale-to-zero-grace-period': '1s' };
    await c.ok(`kubectl patch cm config-autoscaler -n knative-serving -p '${JSON.stringify({ data })}'`);
  }, 600_000);
  afterAll(() => c?.stop());

  const pods = async (service: string) =>
    (await c.get<{ items: unknown[] }>(`pods -l serving.knative.dev/service=${service}`)).items.length;

  test('deploy, scale to zero and back, update, and split traffic', async () => {
    const greet = () => c.ok('curl "$(kn service describe greeter -o url)"');
    await c.ok('kn service create greeter --image ghcr.io/knative/helloworld-go:latest --port 8080 --env TARGET=one');
    expect(await greet()).toBe('Hello one!\n');
    await c.eventually(async () => (await pods('greeter')) === 0);
    expect(await alarms(c, 'ksvc,cfg,rt,rev,kpa,sks')).toEqual([]);
    expect(await greet()).toBe('Hello one!\n');

    await c.ok('kn service update greeter --env TARGET=two');
    expect(await greet()).toBe('Hello two!\n');
    await c.ok('kn service update greeter --traffic greeter-00001=50 --traffic @latest=50');
    expect(await c.ok('kn revisions list')).toMatch(/00002 +greeter +50%.*\n.*00001 +greeter +50%/);
    const seen = new Set<string>();
    for (let i = 0; i < 50 && seen.size < 2; i++) seen.add(await greet());
    expect([...seen].sort()).toEqual(['Hello one!\n', 'Hello two!\n']);
    await c.ok('kn service delete greeter');
  });

  test('scale out under load', async () => {
    await c.ok('kn service create load --image ghcr.io/knative/autoscale-go:latest --scale-target 10');
    const url = '"$(kn service describe load -o url)?sleep=500&prime=100&bloat=1"';
    expect(await c.ok(`curl ${url}`)).toContain('The largest prime less than 100 is 97.');
    const statuses: string[] = [];
    await c.eventually(async () => {
      statuses.push(...((await c.ok(`hey -z 4s -c 18 -t 0 ${url}`)).match(/^ +\[\d+\]/gm) ?? []));
      return (await pods('load')) > 1;
    });
    expect(new Set(statuses.map((status) => status.trim()))).toEqual(new Set(['[200]']));
    await c.ok('kn service delete load');
  });

  test('diagnose a mistyped image, a crash and a wrong port', async () => {
    const diagnosed = (name: string, sentence: RegExp) =>
      c.eventually(async () => {
        const explanation = await why(c, `ksvc/${name}`);
        expect(explanation?.sentence).toMatch(sentence);
        return explanation;
      });
    await c.ok('kn service create typo --no-wait --image ngnix');
    await c.ok('kn service create crash --no-wait --image busybox --cmd sh --arg -c --arg "echo no database; exit 3"');
    await c.ok('kn service create web --no-wait --image nginx');
    await diagnosed('typo', /ContainerMissing.*Did you mean `nginx`/);
    await diagnosed('crash', /ExitCode3.*no database/);
    // On a busy machine, a second diagnosis could report a slow start instead.
    const wrongPort = await diagnosed('web', /on port 8080, but the application listens on 80\./);
    await c.ok(wrongPort!.fix!.command!);
    expect(await c.ok('curl $(kn service describe web -o url)')).toContain('nginx');
  });
});
