import type { Check, Look } from '../../../src/lessons/check.ts';
import { criterion, mountsReadOnly, must, runs, sameImage, sharedVolume, templateOf } from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

const html = '/usr/share/nginx/html';

async function containers(look: Look) {
  const { pod, container } = await templateOf(look, look.values.app);
  const init = pod.initContainers?.find(({ name }) => name === 'generate');
  must(init, 'The pod template has no init container named generate.');
  return { pod, container, init };
}

export const checks: Record<string, Check> = {
  init: criterion(async (look, { word, directory }) => {
    const { init } = await containers(look);
    sameImage(init, 'busybox:1.36');
    must(init.restartPolicy !== 'Always', 'generate is a sidecar, so it is restarted whenever it exits.');
    runs(init, `echo ${word} > ${directory}/index.html`);
  }),
  volume: criterion(async (look, { directory = '' }) => {
    const { pod, container, init } = await containers(look);
    const volume = sharedVolume(pod, init, directory, container, html);
    must(volume.emptyDir || volume.ephemeral, `The volume ${volume.name} is not an emptyDir.`);
  }),
  served: criterion(async (look, { app }) => {
    const { pod, container } = await containers(look);
    mountsReadOnly(pod, container, html);
    await stillRuns(look, app);
  }),
};
