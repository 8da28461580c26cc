// npm run bench -- NAME [ARGUMENT...]: runs a benchmark from test/bench/. Without a name, it lists them.

import { runBenchmark } from './lib/benchmarks.ts';

process.exitCode = await runBenchmark(process.argv.slice(2));
