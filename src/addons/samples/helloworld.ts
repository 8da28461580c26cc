// A stand-in for Knative's helloworld-go: it greets $TARGET on $PORT.

import { rfc3339 } from '../../base/env/clock.ts';
import { textResponse } from '../../base/lib/http/message.ts';
import { serveHttp } from '../../base/lib/http/server.ts';
import type { Program } from '../addon.ts';

export const runHelloWorld: Program = async (env, host) => {
  const log = (message: string) => {
    const time = rfc3339(env.clock.now()).replaceAll('-', '/').replace(/[TZ]/g, ' ');
    host.log(`${time}helloworld: ${message}`);
  };
  const port = Number(host.env.PORT || 8080);
  await serveHttp(host, port, () => {
    log('received a request');
    return textResponse(200, `Hello ${host.env.TARGET || 'World'}!\n`);
  });
  log(`listening on port ${port}`);
};
