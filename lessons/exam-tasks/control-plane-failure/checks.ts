import { beforeRestores, componentsRun } from '../../_helpers/control-plane.ts';
import { criterion, must, rolledOut, saved, templateOf } from '../../_helpers/criteria.ts';

/** A directory, "kube", the node's name, the file extension, spaces and hyphens. */
const optionalParts = /^\S*\/|kube|-controlplane$|\.yaml$|[\s-]/g;

/** Reduces the name of a component, of its pod or of its manifest to a common form, such as "scheduler". */
const normalize = (name = '') => name.toLowerCase().replace(optionalParts, '');

export const checks = {
  named: criterion(async (look, { 'fault.component': component }) => {
    const text = await saved(look, 'component.txt');
    must(normalize(text) === normalize(component), `component.txt names ${text}; expected ${component}.`);
  }),
  repaired: criterion(
    async (look, { 'fault.component': component, 'fault.good': good = '', 'fault.bad': bad = '' }) => {
      componentsRun(look);
      // If the control plane was restored, the manifest must have been correct before the first restore.
      const [manifest = good] = await beforeRestores(look, `manifests/${component}.yaml`);
      must(manifest.includes(good) && !manifest.includes(bad), `${component} was repaired by Restore control plane.`);
    },
  ),
  scaled: criterion(async (look, { app }) => {
    must(!(await templateOf(look, app)).pod.nodeName, 'The pod template sets nodeName, which bypasses the scheduler.');
    await rolledOut(look, app, 2);
  }),
};
