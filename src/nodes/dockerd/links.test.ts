import { expect, test } from 'vitest';
import type { ContainerRecord } from './api.ts';
import { linkEnvironment } from './links.ts';

test('a link has the variables that Docker 28.5 sets', () => {
  const config = { Env: ['A=x=y', 'HOME=/x', 'PATH=/bin'], ExposedPorts: { '53/udp': {}, '81/tcp': {} } };
  const options = { image: '', env: [], ports: [{ host: 8080, container: 80 }] };
  const record = { config, options } as Partial<ContainerRecord> as ContainerRecord;
  expect(linkEnvironment('web', 'my-db', { record, ip: '172.17.0.2' }).map((pair) => pair.join('='))).toEqual([
    'MY_DB_PORT=tcp://172.17.0.2:80',
    'MY_DB_PORT_80_TCP=tcp://172.17.0.2:80',
    'MY_DB_PORT_80_TCP_ADDR=172.17.0.2',
    'MY_DB_PORT_80_TCP_PORT=80',
    'MY_DB_PORT_80_TCP_PROTO=tcp',
    'MY_DB_PORT_81_TCP=tcp://172.17.0.2:81',
    'MY_DB_PORT_81_TCP_ADDR=172.17.0.2',
    'MY_DB_PORT_81_TCP_PORT=81',
    'MY_DB_PORT_81_TCP_PROTO=tcp',
    'MY_DB_PORT_53_UDP=udp://172.17.0.2:53',
    'MY_DB_PORT_53_UDP_ADDR=172.17.0.2',
    'MY_DB_PORT_53_UDP_PORT=53',
    'MY_DB_PORT_53_UDP_PROTO=udp',
    'MY_DB_PORT_80_TCP_START=tcp://172.17.0.2:80',
    'MY_DB_PORT_80_TCP_PORT_START=80',
    'MY_DB_PORT_80_TCP_END=tcp://172.17.0.2:81',
    'MY_DB_PORT_80_TCP_PORT_END=81',
    'MY_DB_NAME=/web/my-db',
    'MY_DB_ENV_A=x=y',
  ]);
});
