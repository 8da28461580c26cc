import type { Check } from '../../../src/lessons/check.ts';
import {
  all,
  criterion,
  must,
  original,
  read,
  rolledOut,
  same,
  sameImage,
  templateOf,
} from '../../_helpers/criteria.ts';

export const checks: Record<string, Check> = {
  strategy: criterion(async (look, { app, surge }) => {
    const { strategy, replicas = 1 } = (await read(look, 'Deployment', app)).spec;
    // A string is a percentage of the replicas.
    const pods = (bound: string | number = 0) =>
      typeof bound === 'string' ? (Number.parseInt(bound, 10) * replicas) / 100 : bound;
    same('The strategy', strategy?.type, 'RollingUpdate');
    same('maxSurge, in pods,', Math.ceil(pods(strategy?.rollingUpdate?.maxSurge)), surge);
    same('maxUnavailable, in pods,', Math.floor(pods(strategy?.rollingUpdate?.maxUnavailable)), 0);
  }),
  updated: criterion(async (look, { app }) => {
    await original(look, 'Deployment', app);
    sameImage((await templateOf(look, app)).container, 'nginx:1.27');
    await rolledOut(look, app, 2);
  }),
  // The history shows the annotation of each ReplicaSet, or else that of its pod template.
  cause: criterion(async (look, { app }) => {
    const { metadata, spec } = await read(look, 'Deployment', app);
    const revision = 'deployment.kubernetes.io/revision';
    const latest = (await all(look, 'ReplicaSet', spec.selector)).find(
      (each) => each.metadata.annotations?.[revision] === metadata.annotations?.[revision],
    );
    must(
      latest?.spec?.template?.spec?.containers.some(({ image }) => image?.endsWith('nginx:1.27')),
      'The latest revision does not have the image nginx:1.27.',
    );
    const key = 'kubernetes.io/change-cause';
    same(
      'The change cause of the latest revision',
      latest?.metadata.annotations?.[key] || latest?.spec?.template?.metadata?.annotations?.[key],
      'upgrade to 1.27',
    );
  }),
};
