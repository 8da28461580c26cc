import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must, read, runs, same, sameImage } from '../../_helpers/criteria.ts';

export const checks: Record<string, Check> = {
  limits: criterion(async (look, { app }) => {
    const { podFailurePolicy, backoffLimitPerIndex } = (await read(look, 'Job', app)).spec;
    must(
      !podFailurePolicy?.rules.some(({ action }) => action !== 'Count'),
      'The podFailurePolicy overrides the retry limit.',
    );
    must(backoffLimitPerIndex === undefined, 'backoffLimitPerIndex overrides the retry limit.');
  }),
  complete: criterion(async (look, { app }) => {
    const { spec, status } = await read(look, 'Job', app);
    same('The number of successful pods', status?.succeeded, spec.completions ?? status?.succeeded);
    const container = spec.template.spec!.containers[0]!;
    sameImage(container, 'busybox:1.36');
    runs(container, 'echo batch done');
  }),
};
