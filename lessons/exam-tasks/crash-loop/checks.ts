import type { Container } from '../../../src/kubernetes/api/generated/types.ts';
import { criterion, fileAt, must, saved, templateOf } from '../../_helpers/criteria.ts';
import { givenContainer, sameFields, stillRuns } from '../../_helpers/unchanged.ts';

export const checks = {
  log: criterion(async (look) => {
    const errors = new Set((await saved(look, 'crash.log')).match(/FATAL E\d+/g));
    must(errors.size === 1, "crash.log has an error that the container did not log. Save its log, not the pod's spec.");
  }),
  running: criterion(async (look, { app }) => {
    const { pod, container } = await templateOf(look, app);
    const probes = ({ readinessProbe, livenessProbe, startupProbe }: Container) => ({
      readinessProbe,
      livenessProbe,
      startupProbe,
    });
    sameFields('The probe was changed', probes(container), probes(givenContainer(look, app)));
    const { kind, name, source } = fileAt(pod, container, '/etc/app', 'app.conf', app);
    must(kind === 'ConfigMap' && name === app, `/etc/app/app.conf comes from ${source}.`);
    await stillRuns(look, app);
  }),
};
