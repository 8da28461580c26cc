import { criterion, same, saved } from '../../_helpers/criteria.ts';

export const checks = {
  largest: criterion(async (look, values) =>
    same('The pod in largest.txt', (await saved(look, 'largest.txt')).replace(/^pods?\//, ''), values['pod.largest']),
  ),
};
