import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { criterion, given, must, original, same, saved } from '../../_helpers/criteria.ts';
import { sameFields } from '../../_helpers/unchanged.ts';

/** The number of requests that the pod in start/pod.yaml logs. */
const loggedRequests = 120;

export const checks = {
  errors: criterion(async (look, { every }) => {
    const lines = (await saved(look, 'errors.log')).split(/\s*\n/);
    same('The number of lines in errors.log', lines.length, Math.floor(loggedRequests / Number(every)));
    for (const [index, line] of lines.entries()) {
      const wanted = `ERROR request=${(index + 1) * Number(every)} database timeout`;
      must(line.endsWith(wanted), `Line ${index + 1} of errors.log is "${line}"; expected "${wanted}".`);
    }
  }),
  failure: criterion(async (look, { app, 'status.code': code, 'helper.failing': name }) => {
    same('failure.txt', (await saved(look, 'failure.txt')).replace(/\s+/g, ' '), `${name} ${code}`);
    const programs = ({ spec }: Pod) => spec.containers.map(({ name, image, command }) => ({ name, image, command }));
    sameFields(
      'The pod was changed',
      programs(await original(look, 'Pod', app)),
      programs(given(look, 'Pod', app)!),
      'containers',
    );
  }),
};
