import { expect, test } from 'vitest';
import { lookAt } from '../check.ts';
import { parseLesson } from '../format/format.ts';
import { onSimulatedCluster } from '../testing/simulated.ts';
import { checksOf, runChecks } from './evaluate.ts';

const group = 'my-platform.example';
const crd = (version: string) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `services.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind: 'Service', plural: 'services' },
    versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
});

test(
  'conditions read node files, follow a CRD that comes and goes, and distinguish it from a built-in kind',
  { timeout: 120_000 },
  () =>
    onSimulatedCluster(1, async (cluster, commands, wait) => {
      const verdict = async (condition: string) => {
        const text = `---\ntitle: T\nsummary: S\nminutes: 1\n---\n## Step\n- [ ] \`task\` Do it.\n  - check: ${condition}\n`;
        return (await runChecks(checksOf(parseLesson(text)), lookAt(cluster)))['task'];
      };
      const kubectl = async (verb: string, object: object) => {
        const files = [{ name: 'object.json', text: JSON.stringify(object) }];
        expect(await commands.kubectl([verb, '-f', 'object.json'], files)).toMatchObject({ exitCode: 0 });
        for (let i = 0; i < 4; i++) await wait();
      };
      expect(await verdict('node-1:/opt/a')).toBe('There is no /opt/a on node-1.');
      await commands.shell('ssh node-1 "echo web > /opt/a"', []);
      expect(await verdict('node-1:/opt/a = web')).toBe(true);
      expect(await verdict('no node-1:/opt/a ~ we')).toContain('expected content');

      const kind = `Service.${group}`;
      expect(await verdict(`no ${kind}/web | The author's message.`)).toContain(`unknown kind "${kind}"`);
      expect(await verdict('Node/node-1 spec.unschedulabel != true')).toContain('did you mean "unschedulable"?');
      expect(await verdict('no ~/answer.txt')).toContain('Only an exam task');
      await commands.kubectl(['create', 'service', 'clusterip', 'core', '--tcp=80'], []);

      for (const version of ['v1alpha1', 'v1']) {
        await kubectl('create', crd(version));
        await kubectl('create', { apiVersion: `${group}/${version}`, kind: 'Service', metadata: { name: 'web' } });
        expect(await verdict(`${kind}/web`)).toBe(true);
        expect(await verdict(`${kind}/core`)).toContain(`There is no ${kind} named core`);
        expect(await verdict('Service/web')).toContain('There is no Service named web');
        expect(await verdict(`${kind}/web spec.size != 1`)).toContain('unknown field "spec"');
        await kubectl('delete', crd(version));
        expect(await verdict(`no ${kind}/web`)).toBe(true);
        expect(await verdict(`${kind}/web`)).toBe(`The server does not have a resource type ${kind}.`);
      }
      expect(await verdict(`happened committed ${kind}/web by you`)).toBe(true);
      expect(await verdict('happened committed Service/core ~ Create Service')).toBe(true);
      expect(await verdict('happened committed Service/core ~ delete')).toContain('has not happened');
      expect(await verdict(`happened committed ${kind}/core`)).toContain('has not happened');
    }),
);
