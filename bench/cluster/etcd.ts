/** etcd's program, and the calls of its maintenance service. etcd.cc has the writes. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { root, toolchain } from '../../builder/checkout.ts';

/** The program of Debian's package, which is not installed, as that would start it as a service. */
export function findEtcd(): string {
  execFileSync(join(root, 'sdk/setup.sh'), ['etcd-server'], { stdio: 'inherit' });
  return join(toolchain, 'etcd-server/usr/bin/etcd');
}

/** Resolves to undefined if the member does not serve clients yet. */
export async function etcdStatus(
  url: string,
): Promise<{ leads: boolean; applied: number } | undefined> {
  try {
    // A member accepts connections long before it answers.
    const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(2000) };
    const response = await fetch(`${url}/v3/maintenance/status`, request);
    // cast: the answer of etcd 3.4.
    const { header, leader, raftAppliedIndex } = (await response.json()) as {
      header: { member_id: string };
      leader?: string;
      raftAppliedIndex?: string;
    };
    return { leads: leader === header.member_id, applied: Number(raftAppliedIndex ?? 0) };
  } catch {
    return undefined;
  }
}

/** Reads a copy of a member's database by gRPC, as `etcdctl snapshot save` does, and discards it. */
export async function readEtcdSnapshot(url: string): Promise<void> {
  const window = 16 << 20;
  const session = connect(url, { settings: { initialWindowSize: window } });
  try {
    await once(session, 'connect');
    session.setLocalWindowSize(window);
    const call = session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.Maintenance/Snapshot',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    let status: unknown;
    call.on('trailers', (trailers) => (status = trailers['grpc-status']));
    // The header of an empty message.
    call.end(Buffer.alloc(5));
    await once(call.resume(), 'end');
    if (status !== '0') throw new Error(`etcd's snapshot ended with status ${String(status)}`);
  } finally {
    session.destroy();
  }
}
