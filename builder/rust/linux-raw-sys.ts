/** Makes any version of the crate linux-raw-sys agree with the headers, or refuses it. */
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import type { Modules } from './abi.ts';
import { kernelHeaders, libraryHeaders } from './headers.ts';
import { edit, repairValues, type CrateCopy } from './repair.ts';

const FOLDER = 'riscv32';

/** The modules that rustc's options enable. */
export function enabledModules(source: string, options: readonly string[]): Modules {
  const names = fs.readdirSync(join(source, FOLDER)).map((file) => basename(file, '.rs'));
  return Object.fromEntries(
    names
      .filter((name) => options.includes(`--cfg=feature="${name}"`))
      .map((name) => [`${name}::`, fs.readFileSync(join(source, FOLDER, `${name}.rs`), 'utf8')]),
  );
}

/**
 * Repairs a copy of the crate.
 *
 * @throws ToolError if it does not compile
 */
export async function repairLinuxRawSys(copy: CrateCopy): Promise<void> {
  const { compilers, source, options } = copy;
  await repairValues(copy, {
    name: 'linux-raw-sys',
    // Its versions are incompatible with each other, so the crates that use it must change.
    remedy: 'cargo update',
    folder: FOLDER,
    prepare(crate) {
      for (const name of fs.readdirSync(source)) {
        const isOtherProcessor = name !== FOLDER && fs.existsSync(join(source, name, 'general.rs'));
        if (isOtherProcessor) fs.rmSync(join(source, name), { recursive: true });
      }
      edit(source, (text) =>
        text
          .replace(/(pub type c_char =) (c_uchar|u8);/g, '$1 i8;')
          // It has the size of sockaddr_storage, which also enlarges ifreq, arpreq and sockaddr_vm.
          .replace(
            /(pub struct sockaddr) \{[^}]*/,
            '$1 { pub sa_family: u16, pub sa_data: [i8; 14] ',
          )
          .replace(/(pub svm_zero: .*; )115/, (_, head: string) => `${head}3`),
      );
      const headers = [kernelHeaders(compilers), libraryHeaders(compilers)];
      return crate.expectations(enabledModules(source, options), headers);
    },
  });
}
