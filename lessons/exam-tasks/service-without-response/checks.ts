import { criterion, must, portNumber, rolledOut, templateOf } from '../../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../../_helpers/network.ts';

export const checks = {
  endpoints: criterion(async (look, { app }) => {
    const { container } = await templateOf(look, app);
    must(container.readinessProbe, 'The container has no readiness probe.');
    const { httpGet, tcpSocket, exec } = container.readinessProbe;
    const target = exec?.command?.join(' ') ?? portNumber(container, (httpGet ?? tcpSocket)?.port);
    must(/\b(8080|PORT)\b/.test(`${target}`), 'The readiness probe does not test port 8080.');
    await rolledOut(look, app, 2);
    await selectsDeployments(look, app, app);
  }),
  responds: criterion((look, { app }) => forwards(look, app, 80, 8080)),
};
