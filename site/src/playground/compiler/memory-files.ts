import { Directory, File, type Inode, OpenFile, PreopenDirectory } from '@bjorn3/browser_wasi_shim';

/**
 * An open file whose capacity doubles. The library's copies the whole file at each append, and the linker
 * writes its map in thousands of pieces.
 */
class GrowingFile extends OpenFile {
  #buffer = new ArrayBuffer();

  override fd_write(data: Uint8Array): ReturnType<OpenFile['fd_write']> {
    const old = this.file.data;
    const end = Number(this.file_pos) + data.length;
    if (end > old.length) {
      if (old.buffer !== this.#buffer || end > this.#buffer.byteLength) {
        this.#buffer = new ArrayBuffer(2 * end);
        new Uint8Array(this.#buffer).set(old);
      }
      this.file.data = new Uint8Array(this.#buffer, 0, end);
    }
    return super.fd_write(data);
  }
}

class Root extends PreopenDirectory {
  override path_open(
    ...args: Parameters<PreopenDirectory['path_open']>
  ): ReturnType<PreopenDirectory['path_open']> {
    const { ret, fd_obj: opened } = super.path_open(...args);
    if (!(opened instanceof OpenFile)) return { ret, fd_obj: opened };
    return { ret, fd_obj: Object.assign(new GrowingFile(opened.file), opened) };
  }
}

/** The compiler's file system, in memory. Paths are absolute, or relative to the root. */
export class MemoryFiles {
  /** The root directory, as a WASI program gets it. */
  readonly root: PreopenDirectory = new Root('/', new Map());

  /** The contents of a file; undefined if there is no such file. */
  read(path: string): Uint8Array | undefined {
    const found = this.#find(path);
    return found instanceof File ? found.data : undefined;
  }

  /** Creates or replaces a file, and creates its directories. The file keeps `data` without a copy. */
  write(path: string, data: Uint8Array): File {
    const [parent, name] = split(path);
    const file = new File([]);
    file.data = data;
    this.makeDirectory(parent).contents.set(name, file);
    return file;
  }

  makeDirectory(path: string): Directory {
    let directory = this.root.dir;
    for (const name of path.split('/').filter((each) => each !== '')) {
      const next = directory.contents.get(name) ?? new Directory([]);
      if (!(next instanceof Directory)) throw new Error(`${path}: ${name} is not a directory`);
      directory.contents.set(name, next);
      directory = next;
    }
    return directory;
  }

  /** The entries of a directory; none if there is no such directory. */
  namesIn(path: string): string[] {
    const directory = this.#find(path);
    return directory instanceof Directory ? [...directory.contents.keys()] : [];
  }

  /** Removes a file, or a directory with its contents. */
  remove(path: string): void {
    const [parent, name] = split(path);
    const directory = this.#find(parent);
    if (directory instanceof Directory) directory.contents.delete(name);
  }

  #find(path: string): Inode | null {
    return this.root.path_lookup(path.replace(/^\/+/, ''), 0).inode_obj;
  }
}

function split(path: string): [parent: string, name: string] {
  const slash = path.lastIndexOf('/');
  return [path.slice(0, slash + 1), path.slice(slash + 1)];
}
