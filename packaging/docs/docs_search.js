// Lets the site's search answer whole questions. docs_site.py appends this file to the theme's worker, which defines lunr.
const {add, field} = lunr.Builder.prototype;
const stem = token => lunr.stemmer(token.clone());

// The theme weighs a heading 1000 times its text, so any heading with "Job" would beat a text with all other words.
lunr.Builder.prototype.field = function (name) {
  field.call(this, name, {boost: name === "title" ? 2 : 1});
};

// The word stays beside its stem, so that it is found while it is being typed.
const withStem = token => (`${stem(token)}` === `${token}` ? token : [token, stem(token)]);
lunr.Pipeline.registerFunction(withStem, "withStem");

// Guides come first.
lunr.Builder.prototype.add = function (section) {
  if (this.documentCount === 0) this.pipeline.add(withStem);
  add.call(this, section, {boost: /^(reference|internals)\//.test(section.location) ? 0.6 : 1});
};

lunr.Index.prototype.search = function (question) {
  const words = lunr.tokenizer(question).map(lunr.trimmer).filter(word => `${word}`);
  if (words.length === 0) return [];
  return this.query(query => {
    query.term(words.filter(lunr.stopWordFilter).map(stem));
    query.term(words, {boost: 0.1});
    query.term(words.at(-1), {boost: 0.01, wildcard: lunr.Query.wildcard.TRAILING});
  });
};
