// dependency-cruiser checks the imports of add-ons; this checks their names. Comments may give them as examples.

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const names =
  /flannel|image-registry|istio|knative|kourier|ksvc|gateway.?api|gateway\.networking|httproute|ingress.?nginx|nginx\.ingress/i;
const exempt =
  /(^|\/)addons\/((reference-|installer-)?registry\.ts|(?!manager|shared)[^/]+\/)|\.test\.ts$|\/(testing|generated)\//;
const commentsAndBase64 = /^\s*(\/\/|\/?\*|<!--|'H4sI).*/gm;

const allowed = {
  'addons/shared/installers.ts': 'recommends a pod network in place of those that cannot be installed',
  'addons/system-namespaces.ts': 'the first paint needs them without loading the registry',
  'cli/commands.ts': 'an example',
  'cluster/config/config.ts': 'the preset with racks enables its network add-on',
  'experiments/whatif/input/custom-resources.ts': 'lists the API groups that only observe',
  'experiments/whatif/input/gateway-api.ts':
    "judges the routes in users' manifests, whichever controller implements them",
  'experiments/whatif/input/routes.ts': 'likewise',
  'explain/faults/fault-causes.ts': 'says which network uses the port that the Faults menu blocks',
  'explain/masking/secret-syntax.ts': 'these annotations name a Secret, whether or not their controller is enabled',
  'explain/request/tls.ts': "a pod's client does not report that it got this controller's default certificate",
  'kubernetes/api/support/ingress-annotations.ts': 'the API server warns about them, and cannot import add-ons',
  'kubernetes/api/support/kinds.ts': 'says which component acts on each built-in kind',
  'kubernetes/kubelet/node/cni.ts': 'the CNI plugin that nodes have',
  'shell/registry.ts': 'an example',
  'tools/helm/chart/scaffold.ts': "upstream's helm create writes an HTTPRoute",
  'tools/kubeadm/commands/init.ts': 'recommends a pod network',
  'tools/kubectl/help/create-examples.ts': 'an example',
  'tools/kubectl/kustomize/field-specs.ts': "upstream's kustomize knows these fields",
  'ui/figure/examples.ts': "the examples for the add-ons' views",
  'ui/glossary/terms.ts': 'contrasts the meanings of "revision"',
  'ui/sandboxes/RacksDialog.svelte': "a preset's label",
};

test('generic code names no add-on', () => {
  const root = new URL('..', import.meta.url);
  const naming = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => /\.(ts|svelte)$/.test(path) && !exempt.test(path))
    .filter((path) => names.test(readFileSync(new URL(path, root), 'utf8').replace(commentsAndBase64, '')));
  expect(naming.sort()).toEqual(Object.keys(allowed));
});
