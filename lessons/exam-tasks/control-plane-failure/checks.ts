import { beforeRestores, componentsRun } from '../../_helpers/control-plane.ts';
import { criterion, must, rolledOut, saved, templateOf } from '../../_helpers/criteria.ts';

const bare = (name = '') => name.toLowerCase().replace(/^\S*\/|kube|-controlplane$|\.yaml$|[\s-]/g, '');

export const checks = {
  named: criterion(async (look, { 'fault.component': component }) => {
    const text = await saved(look, 'component.txt');
    must(bare(text) === bare(component), `component.txt names ${text}; expected ${component}.`);
  }),
  repaired: criterion(
    async (look, { 'fault.component': component, 'fault.good': good = '', 'fault.bad': bad = '' }) => {
      componentsRun(look);
      const [manifest = good] = await beforeRestores(look, `manifests/${component}.yaml`);
      must(manifest.includes(good) && !manifest.includes(bad), `${component} was repaired by Restore control plane.`);
    },
  ),
  scaled: criterion(async (look, { app }) => {
    must(!(await templateOf(look, app)).pod.nodeName, 'The pod template sets nodeName, which bypasses the scheduler.');
    await rolledOut(look, app, 2);
  }),
};
