// The page on a fake cluster, for development and benchmarks: run `npx vite` and open /src/ui/testing/. `?kinds` adds
// one object of every kind, `?pods=500` adds pods, and `?rolling=10` replaces that many per second.

import { parseAllDocuments } from 'yaml';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { lessonCatalog } from '../../lessons/index.ts';
import { openShell } from '../../shell/index.ts';
import { startPage } from '../app/main.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import { FakeCluster } from './fake-cluster.ts';
import { fillKinds, fillPods, rollPods } from './populate.ts';

const cluster = new FakeCluster();
const wanted = new URLSearchParams(location.search);
if (wanted.has('kinds')) fillKinds(cluster);
fillPods(cluster, Number(wanted.get('pods') ?? 0));
if (wanted.has('rolling')) rollPods(cluster, Number(wanted.get('rolling')));

const kubectlModule: KubectlModule = {
  runShell: (line, io) => kubectlModule.runKubectl(line, io),
  openShell,
  exportManifests: async () => ({ text: '', command: '', needs: [] }),
  async runKubectl(args, io) {
    const words = typeof args === 'string' ? args.split(/\s+/) : args;
    if (words[0] === 'apply') {
      const text = new TextDecoder().decode(toBytes((await io.files.read(words[2] ?? '')) ?? ''));
      for (const doc of parseAllDocuments(text)) {
        const object = doc.toJS() as { kind: string; metadata: { name: string } };
        if (!object) continue;
        const plural = `${object.kind.toLowerCase()}s`;
        const group = object.kind === 'Deployment' ? '/apis/apps/v1' : '/api/v1';
        await io.fetch(`${group}/namespaces/default/${plural}`, { method: 'POST', body: JSON.stringify(object) });
        io.stdout(`${object.kind.toLowerCase()}/${object.metadata.name} created\n`);
      }
      return 0;
    }
    io.stdout('NAME   READY   STATUS    RESTARTS   AGE\nweb    1/1     Running   0          5s\n');
    return 0;
  },
};

void startPage({
  script: import.meta.url,
  kubectl: async () => kubectlModule,
  start: async () => cluster,
  lessons: {
    list: lessonCatalog.list,
    read: async (imports) => lessonCatalog.read(imports),
    summary: lessonCatalog.summary,
    plan: lessonCatalog.plan,
    open: lessonCatalog.open,
  },
});
