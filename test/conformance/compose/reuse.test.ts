// `extends` and `include` give the same project as in real Compose, or fail where it does.

import { expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { compose, expectSame } from './run-both.ts';

const files = {
  '.env': 'A=main\n',
  'other.env': 'B=other\n',
  'app.env': 'FROM=main\n',
  'db/.env': 'A=db\nB=db\n',
  'db/app.env': 'FROM=db-$A-$B\nONLY=db\n',
  'db/compose.yaml': `
name: ignored
x-ignored: 1
services:
  db:
    image: "redis:$A-$B-$COMPOSE_PROJECT_NAME"
    build: {args: [B]}
    command: redis-server --requirepass secret
    env_file: app.env
    environment: [A, B, C=db]
    ports: ["6379:6379"]
    volumes: ["data:/data", "./conf:/conf"]
    healthcheck: {test: redis-cli ping, interval: 2s}
    labels: {tier: back}
  tool: {image: x, environment: {B: }, secrets: [key], profiles: [debug]}
  deep: {extends: {file: deep/base.yaml, service: middle}, user: deep}
volumes: {data: }
secrets: {key: {file: key.txt}}
`,
  'db/override.yaml': 'services: {db: {ports: !override [1], volumes: ["./more:/more"]}}',
  'db/nested.yaml': 'include: [deep/base.yaml]',
  'db/deep/base.yaml': `
services:
  root: {image: "x:$B", build: ., cap_add: [KILL], ports: [1], volumes: ["../a:/a"]}
  middle: {extends: root, cap_add: [KILL, CHOWN], ports: !override [2]}
`,
  'second.yaml': 'services: {db: {image: second, user: second, ports: [2]}}\nvolumes: {data: {name: named}}',
  'documents.yaml': 'services: {a: {image: x, user: a}}\n---\nservices: {a: {user: b, tty: true}}',
  'empty.yaml': '# Nothing yet.\n',
  'loop.yaml': 'include: [compose.yaml]\nservices: {a: {extends: {file: compose.yaml, service: a}}}',
};

const extending = (keys: string) =>
  `services: {web: {extends: {file: db/compose.yaml, service: db}, ${keys}}}\nvolumes: {data: }`;

skipIf(compose.missing).describe('extends and include', { timeout: 60_000 }, () => {
  test.for<[text: string, override?: string]>([
    [extending('')],
    [extending('command: other, environment: {C: web}, ports: [80, "6379:6379"], volumes: ["./own:/conf"]')],
    [extending('env_file: app.env, build: web, labels: [a=b], healthcheck: {disable: true}')],
    [extending('ports: !reset [], volumes: !override ["/tmp"], command: null, image: ')],
    ['services: {web: {extends: {file: db/compose.yaml, service: deep}}}'],
    ['services: {web: {extends: {file: documents.yaml, service: a}}}'],
    [
      'services: {a: {extends: b, user: a}, b: {extends: {service: c}, user: b}, c: {image: x, depends_on: [d]}, d: {image: y}}',
    ],
    ['services: {a: {image: x, profiles: [base]}, b: {extends: a}, c: {extends: a, profiles: !reset []}}'],
    ['services: {a: {extends: {file: compose.yaml, service: b}}, b: {image: x}}'],
    ['services: {a: {extends: b}, b: {image: x}}', 'services: {b: {user: later}}'],
    ['services: {a: {image: y, ports: [80]}}', 'services: {a: {extends: {file: db/deep/base.yaml, service: middle}}}'],
    ['include: [db/compose.yaml]'],
    ['include: [db/compose.yaml, db/compose.yaml]'],
    ['include: [db/compose.yaml, second.yaml]'],
    ['include: [second.yaml, db/compose.yaml]'],
    ['include: [db/nested.yaml, empty.yaml]'],
    ['include: [{path: [db/compose.yaml, db/override.yaml]}]'],
    ['include: [{path: db/compose.yaml, env_file: other.env}]'],
    ['include: [{path: db/compose.yaml, env_file: /dev/null}]'],
    ['include: [{path: db/deep/base.yaml, project_directory: db}]'],
    ['include: [{path: db/deep/base.yaml, project_directory: .}]'],
    ['include: [db/compose.yaml]\nservices: {db: {user: own, ports: !reset []}, web: {image: x, depends_on: [db]}}'],
    ['include: [db/compose.yaml]\nservices: {db: !reset null}'],
    ['include: [db/compose.yaml]\nservices: {copy: {extends: db}, db: {user: own}}'],
    ['include: [db/compose.yaml]', 'services: {db: {volumes: ["./own:/conf"]}, deep: !reset null}'],
    ['services: {db: {image: x, user: first}}', 'include: [second.yaml]'],
    ['include:\nservices: {a: {image: x}}'],
  ])('%s %s', async ([text, override]) => {
    const project = { ...files, 'compose.yaml': text, ...(override && { 'compose.override.yaml': override }) };
    for (const line of ['config', '--profile debug config']) expect((await expectSame(project, line)).code).toBe(0);
  });

  test.for([
    'services: {a: {extends: a}}',
    'services: {a: {extends: {file: loop.yaml, service: a}}}',
    'services: {a: {extends: none}}',
    'services: {a: {image: x, extends: }}',
    'services: {a: {extends: {file: none.yaml, service: a}}}',
    'services: {a: {extends: {file: second.yaml, service: none}}}',
    'services: {a: {extends: {file: second.yaml}}}',
    'services: {a: {extends: {file: db/nested.yaml, service: root}}}',
    'services: {a: {extends: {file: db/compose.yaml, service: db}}}',
    'include: [loop.yaml]',
    'include: [none.yaml]',
    'include: [db]',
    'include: second.yaml',
    'include: [{path: second.yaml, env_file: none.env}]',
  ])('refuses %s', async (text) => {
    expect((await expectSame({ ...files, 'compose.yaml': text })).code).toBe(1);
  });
});
