import type Docker from 'dockerode';

/**
 * Waits for a Docker build, load or import. Docker reports a failure at the end of the response, not in the HTTP
 * status.
 */
export function waitForDockerOperation(
  docker: Docker,
  stream: NodeJS.ReadableStream,
  onOutput: (text: string) => void = () => undefined,
): Promise<void> {
  const modem = docker.modem as {
    followProgress(
      stream: NodeJS.ReadableStream,
      done: (error: Error | null) => void,
      onOutput: (message: { readonly stream?: string }) => void,
    ): void;
  };
  return new Promise((resolve, reject) => {
    modem.followProgress(
      stream,
      (error) => {
        if (error === null) resolve();
        else reject(error);
      },
      ({ stream: text }) => {
        onOutput(text ?? '');
      },
    );
  });
}
