import { gunzipSync } from 'fflate';
import { deepEqual } from '../../../src/base/lib/deep-equal.ts';
import { bytesOfBase64, textOfBase64 } from '../../../src/base/lib/encoding/base64.ts';
import type { Check, Look } from '../../../src/lessons/check.ts';
import type { Release } from '../../../src/tools/helm/release/release.ts';
import { at } from '../../../src/tools/kubectl/object.ts';
import {
  all,
  criterion,
  must,
  objectsIn,
  original,
  read,
  rolledOut,
  same,
  taskFiles,
} from '../../_helpers/criteria.ts';
import { filesUnchanged, sameFields } from '../../_helpers/unchanged.ts';

/** The deployed revision of a release, from Helm's Secret. */
async function deployed(look: Look, name = ''): Promise<Release> {
  const [secret] = await all(look, 'Secret', { matchLabels: { owner: 'helm', name, status: 'deployed' } });
  must(secret?.data?.release, `There is no deployed release named ${name} in the namespace ${look.values.ns}.`);
  // Helm encodes the gzipped JSON in base64, and the Secret encodes that again.
  const gzipped = bytesOfBase64(atob(secret.data.release));
  return JSON.parse(new TextDecoder().decode(gunzipSync(gzipped)));
}

/** The values in files/site/values.yaml, by path. */
const defaults = { replicaCount: 1, 'image.repository': 'nginx', 'image.tag': '1.26', plan: 'free', region: 'local' };

/** Asserts that a release has the given chart with only these values changed, and that its Deployment matches it. */
async function released(look: Look, name: string | undefined, overrides: Partial<typeof defaults>) {
  const { chart, config, manifest } = await deployed(look, name);
  for (const [path, wanted] of Object.entries({ ...defaults, ...overrides })) {
    const [own, inherited] = [config, chart.values].map((values) => at(values, ...path.split('.'))?.toString());
    // An override must be set in the release itself. Other values may come from the chart.
    const found = path in overrides ? own : (own ?? inherited);
    same(`In the release ${name}, the value ${path}`, found, wanted);
  }
  const templates = chart.templates.map(({ data }) => textOfBase64(data).trim());
  const initial = taskFiles(look, 'files/site/templates/').map(({ text }) => text.trim());
  must(deepEqual(templates, initial), `The release ${name} uses a chart with other templates.`);
  const versions = [await read(look, 'Deployment', name), ...objectsIn(manifest, 'Deployment')];
  const [live, rendered] = versions.map(({ spec }) => ({ replicas: spec.replicas, ...spec.template.spec }));
  sameFields(`The Deployment ${name} differs from its release`, live, rendered);
}

export const checks: Record<string, Check> = {
  uninstalled: criterion(async (look, { 'plans.paid': paid }) => {
    await original(look, 'Deployment', paid);
    await released(look, paid, { plan: 'business', replicaCount: 0 });
  }),
  upgraded: criterion(async (look, { app, region }) => {
    await filesUnchanged(look, 'site');
    await released(look, app, { 'image.tag': '1.27', region, plan: 'business' });
    await original(look, 'Deployment', app);
    await rolledOut(look, app);
  }),
  installed: criterion(async (look, { app }) => {
    await released(look, `${app}-preview`, { plan: 'preview', replicaCount: 2 });
    await rolledOut(look, `${app}-preview`);
  }),
};
