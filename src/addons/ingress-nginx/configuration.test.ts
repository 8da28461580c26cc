import { describe, expect, it } from 'vitest';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { Configuration } from './configuration.ts';
import { Nginx } from './nginx.ts';

/**
 * A container whose nginx listens for signals some time after its start, and until then may have its configuration
 * overwritten.
 */
function container(simulation: Simulation, listensAt: number, refuses = /$^/) {
  const { clock } = simulation.env('node');
  const files = new Map<string, string>();
  let served = '503';
  let runs = false;
  clock.after(listensAt, () => {
    runs = !refuses.test(files.get('/tmp/nginx.conf') ?? '');
    files.set('/tmp/nginx.conf', 'its own');
  });
  const lines: string[] = [];
  const host = {
    signal: new AbortController().signal,
    read: async (path: string) => files.get(path),
    write: async (path: string, content: string) => void files.set(path, content),
    log: (line: string) => lines.push(line),
    kill() {
      const text = files.get('/tmp/nginx.conf') ?? '';
      if (!runs || refuses.test(text)) return;
      served = text;
      const pid = /^pid (.*);/.exec(text)?.[1];
      if (pid) files.set(pid, '7');
    },
  } as unknown as ContainerHost;
  return { host, lines, served: () => served, nginx: new Nginx(clock, host) };
}

const ingress = (name: string) =>
  ({ metadata: { name, namespace: 'shop' }, spec: { defaultBackend: { service: { name } } } }) as unknown as Ingress;

describe('the nginx configuration', () => {
  it('takes effect even if it was sent before nginx handled signals', async () => {
    const simulation = new Simulation();
    const { nginx, served } = container(simulation, 4000);
    expect(await simulation.finish(nginx.take('events {}'))).toBe(true);
    expect(served()).toContain('events {}');
  });

  it('cannot crash nginx at startup', async () => {
    const simulation = new Simulation();
    const { nginx } = container(simulation, 1000, /bad/);
    expect(await simulation.finish(nginx.take('bad'))).toBe(false);
    expect(await simulation.finish(nginx.take('good'))).toBe(true);
  });

  it('excludes and reports the Ingress and certificate that nginx rejects, and serves the others', async () => {
    const simulation = new Simulation();
    const { host, nginx, served, lines } = container(simulation, 0, /bad/);
    const render = (ingresses: readonly Ingress[], certificates: readonly { secret: string }[]) =>
      [...ingresses.map(({ metadata }) => metadata.name), ...certificates.map(({ secret }) => secret)].join(' ');
    const configuration = new Configuration(host, nginx, render);
    const certificates = ['shop/bad-pem', 'shop/pem'].map((secret) => ({ secret, pem: secret }));
    await simulation.finish(configuration.update(['web', 'bad', 'api'].map(ingress), certificates));
    expect(served()).toMatch(/\nweb api shop\/pem$/);
    expect(lines.filter((line) => line.startsWith('E')).map((line) => line.split(' is ')[0])).toEqual([
      'E: Ingress shop/bad',
      'E: Secret shop/bad-pem',
    ]);
    expect(['web', 'bad'].map((name) => configuration.isLeftOut(ingress(name)))).toEqual([false, true]);
    // A later Ingress does not wait for the invalid one to be rejected again.
    const later = configuration.update(['web', 'bad', 'new'].map(ingress), []);
    await simulation.run(500);
    expect(served()).toMatch(/\nweb new$/);
    await simulation.finish(later);
  });
});
