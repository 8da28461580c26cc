import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must, portNumber, probesHttp, runs, same, templateOf } from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  readiness: criterion(async (look, { app, period }) => {
    const { container } = await templateOf(look, app);
    probesHttp(container, 'readinessProbe', '/index.html', 80);
    same('readinessProbe.periodSeconds', container.readinessProbe?.periodSeconds, period);
  }),
  liveness: criterion(async (look, { app, failures }) => {
    const { container } = await templateOf(look, app);
    const { tcpSocket, periodSeconds, failureThreshold } = container.livenessProbe ?? {};
    same('livenessProbe.tcpSocket.port', portNumber(container, tcpSocket?.port), 80);
    must(!tcpSocket?.host, `livenessProbe connects to ${tcpSocket?.host} instead of the pod's IP address.`);
    same('livenessProbe.periodSeconds', periodSeconds, 20);
    same('livenessProbe.failureThreshold', failureThreshold, failures);
  }),
  startup: criterion(async (look, { app, attempts }) => {
    const { exec, periodSeconds, failureThreshold } = (await templateOf(look, app)).container.startupProbe ?? {};
    runs({ name: 'app', command: exec?.command }, 'cat /etc/nginx/nginx.conf', 'The startup probe');
    same('startupProbe.periodSeconds', periodSeconds, 5);
    same('startupProbe.failureThreshold', failureThreshold, attempts);
    await stillRuns(look, app);
  }),
};
