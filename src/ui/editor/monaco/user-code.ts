// Identifies user programs and provides the controller template.

/** A file that runs instead of being applied. */
export const isCode = (name: string): boolean => /\.ts$/.test(name);

/** The editor's accessible name while it shows a file. */
export function editorLabel(name: string): string {
  if (isCode(name)) return 'TypeScript editor';
  return /\.ya?ml$/.test(name) ? 'YAML editor' : 'Text editor';
}

/** The template for a new controller. */
export const firstController = `// An example controller. Press Run, then:
//   kubectl create namespace team-a
//   kubectl get configmap welcome -n team-a -o yaml
// Delete the ConfigMap, and the next reconcile recreates it.
import { controller } from 'drydock';

controller({
  name: 'welcome',
  watches: 'Namespace',
  owns: ['ConfigMap'],
  async reconcile(namespace, { apply, plan }) {
    if (!namespace || namespace.metadata.deletionTimestamp) return;
    if (/^(kube-|default$)/.test(namespace.metadata.name)) return;
    await plan('ensure that ConfigMap "welcome" exists');
    await apply(
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'welcome', namespace: namespace.metadata.name },
        data: { greeting: \`Welcome to \${namespace.metadata.name}\` },
      },
      { owner: namespace },
    );
  },
});
`;
