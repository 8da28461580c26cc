import type { Check, Look } from '../../../src/lessons/check.ts';
import {
  criterion,
  must,
  rolledOut,
  runs,
  same,
  sameImage,
  sharedVolume,
  templateOf,
} from '../../_helpers/criteria.ts';
import { givenContainer, sameProgram } from '../../_helpers/unchanged.ts';

async function containers(look: Look) {
  const { app, sidecar: name } = look.values;
  const { pod } = await templateOf(look, app);
  const [main, sidecar] = ['app', name].map((wanted) =>
    [...pod.containers, ...(pod.initContainers ?? [])].find((each) => each.name === wanted),
  );
  must(main && sidecar, `The pod template has no container named ${main ? name : 'app'}.`);
  return { pod, main, sidecar };
}

export const checks: Record<string, Check> = {
  sidecar: criterion(async (look, { file }) => {
    const { sidecar } = await containers(look);
    sameImage(sidecar, 'busybox:1.36');
    runs(sidecar, `tail -F /var/log/app/${file}`);
  }),
  order: criterion(async (look, { app }) => {
    const { pod, sidecar } = await containers(look);
    must(
      pod.initContainers?.includes(sidecar),
      `${sidecar.name} is an ordinary container, so its order is not guaranteed.`,
    );
    same(`The restartPolicy of ${sidecar.name}`, sidecar.restartPolicy, 'Always');
    await rolledOut(look, app);
  }),
  volume: criterion(async (look, { app }) => {
    const { pod, main, sidecar } = await containers(look);
    const volume = sharedVolume(pod, main, '/var/log/app', sidecar, '/var/log/app');
    must(volume.emptyDir, `The volume ${volume.name} is not an emptyDir.`);
    sameProgram(main, givenContainer(look, app));
  }),
};
