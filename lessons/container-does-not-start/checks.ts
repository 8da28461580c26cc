import { type Check, isReady } from '../../src/lessons/check.ts';
import { literalOf, must, rolledOut, same, templateOf } from '../_helpers/criteria.ts';
import { podsOf } from '../_helpers/queries.ts';
import { asserting, configuredValue } from '../_helpers/troubleshooting.ts';

export const checks: Record<string, Check> = {
  cooking: asserting(async (look) => {
    const pods = await podsOf(look, 'newsletter');
    const reason = pods[0]?.status?.containerStatuses?.[0]?.state?.waiting?.reason;
    must(pods.some(isReady), `No newsletter pod is ready${reason ? `: ${reason}` : ''}.`);
    const { container } = await templateOf(look, 'newsletter');
    const host = literalOf(container, 'SMTP_HOST') ?? (await configuredValue(look, container, 'SMTP_HOST'));
    same("The container's SMTP_HOST", host, 'mail.example.com');
    await rolledOut(look, 'newsletter');
  }),
};
