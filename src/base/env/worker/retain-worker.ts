// Keeps workers from being garbage-collected.
//
// Firefox silently ends an unreferenced worker that is only waiting for the browser, for example to compile
// WebAssembly. A pending promise does not count as a reference.

const running = new Set<Worker>();

/** Retains a worker until `terminate` is called on it. */
export function retainWorker(worker: Worker): Worker {
  const terminate = worker.terminate.bind(worker);
  running.add(worker);
  worker.terminate = () => {
    running.delete(worker);
    terminate();
  };
  return worker;
}
