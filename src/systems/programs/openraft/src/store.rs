//! The replicated data. Replace this module with your own application.

use crate::disk::checksum;
use serde::{Deserialize, Serialize};
use serde_json::{json, Value};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Update {
    Write(String, Value),
    /// The key, the expected value and the new one.
    Cas(String, Value, Value),
    Append(String, Value),
}

#[derive(Default, Serialize, Deserialize)]
pub struct Store {
    values: BTreeMap<String, Value>,
    /// A hash of all updates, so that the digest also shows a wrong one that was overwritten.
    history: u64,
}

impl Store {
    pub fn read(&self, key: &str) -> &Value {
        self.values.get(key).unwrap_or(&Value::Null)
    }

    /// Returns false if a compare-and-set found another value.
    pub fn update(&mut self, update: Update) -> bool {
        self.history = checksum(&json!([self.history, update]).to_string());
        match update {
            Update::Cas(key, expected, _) if *self.read(&key) != expected => return false,
            Update::Write(key, Value::Null) | Update::Cas(key, _, Value::Null) => {
                self.values.remove(&key);
            }
            Update::Write(key, value) | Update::Cas(key, _, value) => {
                self.values.insert(key, value);
            }
            Update::Append(key, element) => match self.values.entry(key).or_default() {
                Value::Array(list) => list.push(element),
                other => *other = json!([element]),
            },
        }
        true
    }

    pub fn digest(&self) -> String {
        format!("{:x}", checksum(&json!(self).to_string()))
    }
}
