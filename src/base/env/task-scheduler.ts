// Schedules time slices for work that has its own thread, such as an emulator.

/**
 * Calls `callback` with the latest token: in the next task if the delay is under 1 ms, and otherwise after the delay.
 * Scheduling again replaces the pending call. It posts a message to itself, which avoids the 4 ms clamp on timers.
 */
export function createTaskScheduler(callback: (token: number) => void): (delay: number, token: number) => void {
  const { port1, port2 } = new MessageChannel();
  let timer: ReturnType<typeof setTimeout> | undefined;
  port1.onmessage = ({ data }: MessageEvent<number>) => callback(data);
  return (delay, token) => {
    clearTimeout(timer);
    if (delay < 1) port2.postMessage(token);
    else timer = setTimeout(callback, delay, token);
  };
}
