/** etcd creates its log before it stores the members. A single member that is killed in between never leads. */
import { join } from 'node:path';
import { toolchain } from '../../../builder/checkout.ts';
import { afterLastCrash, outputOf } from './native.ts';
import { gallery, type Scenario } from './scenario.ts';

const args = ['--data-dir=data', '--quota-backend-bytes=16777216'];
const READY = 'ready to serve client requests';

export const etcdBootstrap: Scenario = {
  ...{ name: 'etcd-bootstrap', ports: ['etcd'], setup: ['etcd-3.5', 'strace'], seeds: 100 },
  finds: /failed to publish local member/,
  options: () => ({
    nodes: [{ name: 'etcd', program: gallery('etcd.wasm'), args }],
    faults: ['kill'],
    timeLimitMs: 120_000,
    workload: (world) =>
      new Promise((resolve) => world.onOutput((line) => line.includes(READY) && resolve())),
  }),
  native(failure) {
    const urls = ['listen-peer', 'listen-client', 'advertise-client'];
    const command = [
      ...[join(toolchain, 'etcd-3.5/usr/bin/etcd'), ...args, '--enable-grpc-gateway=false'],
      ...urls.map((kind) => `--${kind}-urls=http://127.0.0.1:0`),
    ];
    const output = outputOf(['timeout', '30', ...command], afterLastCrash(failure, command));
    return output.includes(READY) ? READY : output;
  },
};
