//! Notes as the files of one directory. It uses `std::fs`, because `tokio::fs` needs threads.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;

/// Where a note is written before it gets its name. No note's name starts with a dot.
const DRAFT: &str = ".draft";

const MAX_NAME_LENGTH: usize = 100;

/// Every change is durable when its method returns, and a crash leaves no partial note.
pub struct Store {
    directory: PathBuf,
}

impl Store {
    pub fn open(directory: impl Into<PathBuf>) -> io::Result<Self> {
        let directory = directory.into();
        fs::create_dir_all(&directory)?;
        Ok(Self { directory })
    }

    /// The names of all notes, sorted.
    pub fn names(&self) -> io::Result<Vec<String>> {
        let mut names = fs::read_dir(&self.directory)?
            .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
            .collect::<io::Result<Vec<_>>>()?;
        names.retain(|name| name != DRAFT);
        names.sort();
        Ok(names)
    }

    pub fn read(&self, name: &str) -> io::Result<String> {
        fs::read_to_string(self.path(name)?)
    }

    pub fn write(&self, name: &str, text: &str) -> io::Result<()> {
        let path = self.path(name)?;
        let draft = self.directory.join(DRAFT);
        let mut file = File::create(&draft)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        fs::rename(draft, path)?;
        self.sync_names()
    }

    pub fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.path(name)?)?;
        self.sync_names()
    }

    fn sync_names(&self) -> io::Result<()> {
        File::open(&self.directory)?.sync_all()
    }

    fn path(&self, name: &str) -> io::Result<PathBuf> {
        let is_plain = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
        if !is_plain || !(1..=MAX_NAME_LENGTH).contains(&name.len()) {
            let rule = format!("a name has 1 to {MAX_NAME_LENGTH} letters, digits and hyphens");
            return Err(io::Error::new(io::ErrorKind::InvalidInput, rule));
        }
        Ok(self.directory.join(name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_is_replaced_and_removed() -> io::Result<()> {
        let store = Store::open("target/replaced")?;
        store.write("a", "first")?;
        store.write("a", "second")?;
        assert_eq!(store.read("a")?, "second");
        assert_eq!(store.names()?, ["a"]);
        store.remove("a")?;
        assert!(store.names()?.is_empty());
        Ok(())
    }

    #[test]
    fn a_name_cannot_leave_the_directory() -> io::Result<()> {
        let error = Store::open("target/names")?.write("../a", "").unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidInput);
        Ok(())
    }
}
